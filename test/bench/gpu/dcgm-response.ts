/**
 * Emulates NVIDIA's dcgm-exporter with its default metrics. The names, labels and order are real, but the values are
 * synthetic.
 */
import { GPUS_PER_HOST } from "./heat.js";

interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type?: "counter";
  readonly from: number;
  /** Maximum amount by which a value may exceed `from`, or 0 for a constant. */
  readonly range: number;
  readonly decimals?: number;
  readonly labels?: string;
}

const TEMPERATURE = "DCGM_FI_DEV_GPU_TEMP";
const HOT_TEMPERATURE = 92;

const METRICS: readonly Metric[] = [
  { name: "DCGM_FI_DEV_SM_CLOCK", help: "SM clock frequency (in MHz).", from: 1_755, range: 225 },
  { name: "DCGM_FI_DEV_MEM_CLOCK", help: "Memory clock frequency (in MHz).", from: 2_619, range: 0 },
  { name: "DCGM_FI_DEV_MEMORY_TEMP", help: "Memory temperature (in C).", from: 60, range: 8 },
  { name: TEMPERATURE, help: "GPU temperature (in C).", from: 55, range: 12 },
  { name: "DCGM_FI_DEV_POWER_USAGE", help: "Power draw (in W).", from: 520, range: 170, decimals: 3 },
  {
    name: "DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION",
    help: "Total energy consumption since boot (in mJ).",
    type: "counter",
    from: 3e11,
    range: 9e6,
  },
  {
    name: "DCGM_FI_DEV_PCIE_REPLAY_COUNTER",
    help: "Total number of PCIe retries.",
    type: "counter",
    from: 0,
    range: 0,
  },
  { name: "DCGM_FI_DEV_GPU_UTIL", help: "GPU utilization (in %).", from: 88, range: 12 },
  { name: "DCGM_FI_DEV_MEM_COPY_UTIL", help: "Memory utilization (in %).", from: 35, range: 20 },
  { name: "DCGM_FI_DEV_ENC_UTIL", help: "Encoder utilization (in %).", from: 0, range: 0 },
  { name: "DCGM_FI_DEV_DEC_UTIL", help: "Decoder utilization (in %).", from: 0, range: 0 },
  {
    name: "DCGM_FI_DEV_XID_ERRORS",
    help: "Value of the last XID error encountered.",
    from: 0,
    range: 0,
    labels: ',err_code="0",err_msg="No Error"',
  },
  { name: "DCGM_FI_DEV_FB_FREE", help: "Framebuffer memory free (in MiB).", from: 9_000, range: 700 },
  { name: "DCGM_FI_DEV_FB_USED", help: "Framebuffer memory used (in MiB).", from: 71_000, range: 700 },
  {
    name: "DCGM_FI_DEV_UNCORRECTABLE_REMAPPED_ROWS",
    help: "Number of remapped rows for uncorrectable errors",
    type: "counter",
    from: 0,
    range: 0,
  },
  {
    name: "DCGM_FI_DEV_CORRECTABLE_REMAPPED_ROWS",
    help: "Number of remapped rows for correctable errors",
    type: "counter",
    from: 0,
    range: 0,
  },
  { name: "DCGM_FI_DEV_ROW_REMAP_FAILURE", help: "Whether remapping of rows has failed", from: 0, range: 0 },
  {
    name: "DCGM_FI_DEV_NVLINK_BANDWIDTH_TOTAL",
    help: "Total number of NVLink bandwidth counters for all lanes.",
    type: "counter",
    from: 1_000,
    range: 500,
  },
  { name: "DCGM_FI_DEV_VGPU_LICENSE_STATUS", help: "vGPU License status", from: 0, range: 0 },
  {
    name: "DCGM_FI_PROF_GR_ENGINE_ACTIVE",
    help: "Ratio of time the graphics engine is active.",
    from: 0.8,
    range: 0.2,
    decimals: 6,
  },
  {
    name: "DCGM_FI_PROF_PIPE_TENSOR_ACTIVE",
    help: "Ratio of cycles the tensor (HMMA) pipe is active.",
    from: 0.3,
    range: 0.2,
    decimals: 6,
  },
  {
    name: "DCGM_FI_PROF_DRAM_ACTIVE",
    help: "Ratio of cycles the device memory interface is active sending or receiving data.",
    from: 0.4,
    range: 0.2,
    decimals: 6,
  },
  {
    name: "DCGM_FI_PROF_PCIE_TX_BYTES",
    help: "The rate of data transmitted over the PCIe bus - including both protocol headers and data payloads - in bytes per second.",
    from: 2e8,
    range: 1e8,
  },
  {
    name: "DCGM_FI_PROF_PCIE_RX_BYTES",
    help: "The rate of data received over the PCIe bus - including both protocol headers and data payloads - in bytes per second.",
    from: 3e8,
    range: 1e8,
  },
];

export const SAMPLES_PER_HOST = METRICS.length * GPUS_PER_HOST;

/** Generates the responses of one host. The text between values never changes, so it is built only once. */
export class DcgmResponse {
  readonly #host: number;
  readonly #prefixes: readonly string[];

  constructor(host: number) {
    this.#host = host;
    const name = `gpu${String(host + 1).padStart(4, "0")}`;
    const labels = Array.from({ length: GPUS_PER_HOST }, (_, gpu) => {
      const id = (host * GPUS_PER_HOST + gpu).toString(16).padStart(12, "0");
      return (
        `gpu="${gpu}",UUID="GPU-604ac76c-d9cf-fef3-62e9-${id}",pci_bus_id="00000000:${(host % 8) + 1}${gpu}:00.0",` +
        `device="nvidia${gpu}",modelName="NVIDIA H100 80GB HBM3",Hostname="${name}",DCGM_FI_DRIVER_VERSION="580.105.08"`
      );
    });
    this.#prefixes = METRICS.flatMap((metric) =>
      labels.map((gpuLabels, gpu) => {
        const head = `# HELP ${metric.name} ${metric.help}\n# TYPE ${metric.name} ${metric.type ?? "gauge"}\n`;
        return `${gpu === 0 ? head : ""}${metric.name}{${gpuLabels}${metric.labels ?? ""}} `;
      }),
    );
  }

  /**
   * Returns the body of a response.
   * @param round sequence number of the host's response
   */
  render(round: number, isHot: (gpu: number) => boolean): string {
    let text = "";
    for (const [i, prefix] of this.#prefixes.entries()) {
      const gpu = i % GPUS_PER_HOST;
      const metric = METRICS[(i - gpu) / GPUS_PER_HOST] as Metric;
      const value = metric.name === TEMPERATURE && isHot(gpu) ? HOT_TEMPERATURE : this.#computeValue(metric, i, round);
      text += `${prefix}${value}\n`;
    }
    return text;
  }

  #computeValue({ type, from, range, decimals = 0 }: Metric, series: number, round: number): string {
    if (range === 0) return String(from);
    if (type === "counter") return (from + round * range).toFixed(0);
    const hash = Math.imul(this.#host * 8_191 + series * 131 + round, 0x9e3779b1) >>> 8;
    return (from + (hash / 2 ** 24) * range).toFixed(decimals);
  }
}
