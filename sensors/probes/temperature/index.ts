/** Temperatures of this machine: one metric for each sensor, and one for the hottest processor. */
import { readlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { getOrInsert } from "../../../core/base/maps.js";
import {
  createPartSpec,
  listDirectory,
  type MetricSpec,
  type ProbeFactory,
  type Reading,
  type Roots,
  readOptional,
} from "../probe.js";

/**
 * Properties shared by the temperature metrics. gmond does not measure temperatures, so the names are specific to
 * Grate.
 */
const commonProperties = {
  type: "float",
  units: "Celsius",
  slope: "both",
  tmaxS: 60,
  decimals: 1,
  group: "temperature",
} as const;

export const CPU_TEMP: MetricSpec = {
  ...commonProperties,
  name: "cpu_temp",
  title: "CPU Temperature",
  description: "Highest temperature reported by any CPU sensor",
};

export const TEMPERATURE: MetricSpec = {
  ...commonProperties,
  name: "temp_*",
  title: "Temperature of *",
  description: "Sensor *",
};

/**
 * Interval between scans for sensors. Sensors rarely change, and discovering them costs three times as much as reading
 * them.
 */
const RESCAN_INTERVAL_MS = 5 * 60_000;

/**
 * Creates a probe that reports each temperature sensor and the hottest CPU sensor. It rescans for sensors every five
 * minutes.
 */
export const createTemperatureProbe: ProbeFactory = (roots) => {
  const specs = new Map<string, MetricSpec>();
  let found: { readonly sensors: readonly NamedSensor[]; readonly atMs: number } | undefined;

  function getSpec({ part, where }: NamedSensor): MetricSpec {
    return getOrInsert(specs, part, () => createPartSpec(TEMPERATURE, part, where));
  }

  return {
    name: "temperature",
    async measure(at) {
      if (found === undefined || at.monotonicMs - found.atMs >= RESCAN_INTERVAL_MS) {
        found = { sensors: nameSensors(await findSensors(roots)), atMs: at.monotonicMs };
      }
      const readings: Reading[] = [];
      let hottest = Number.NEGATIVE_INFINITY;
      for (const sensor of found.sensors) {
        const celsius = parseTemperature(await readSensor(sensor));
        if (Number.isNaN(celsius)) continue;
        readings.push({ spec: getSpec(sensor), value: celsius });
        if (sensor.isCpu) hottest = Math.max(hottest, celsius);
      }
      if (Number.isFinite(hottest)) readings.push({ spec: CPU_TEMP, value: hottest });
      return readings;
    },
  };
};

/** Sorts in natural order: "hwmon10" comes after "hwmon2". */
const naturalOrder = new Intl.Collator("en", { numeric: true });

/**
 * Maximum number of sensors. Two processors with 128 cores each have about 270 sensors, so a much longer list must be
 * bogus.
 */
const SENSORS_MAX = 512;

/** Discovers the sensors. Their order is stable unless the hardware changes. */
async function findSensors(roots: Roots): Promise<DetectedSensor[]> {
  const chips = await findChips(join(roots.sysfs, "class/hwmon"));
  const zones = await findZones(join(roots.sysfs, "class/thermal"));
  return [...chips, ...zones].slice(0, SENSORS_MAX);
}

async function findChips(folder: string): Promise<DetectedSensor[]> {
  const sensors: DetectedSensor[] = [];
  for (const entry of await listDirectory(folder)) {
    const path = join(folder, entry);
    const chip = await readOptional(join(path, "name"));
    if (chip === undefined || chip === "") continue;
    const files = new Set(await listDirectory(path));
    const device = await readDeviceName(path, entry);
    for (const input of files) {
      const channel = /^temp(\d+)_input$/.exec(input)?.[1];
      if (channel === undefined) continue;
      const label = files.has(`temp${channel}_label`) ? await readOptional(join(path, `temp${channel}_label`)) : "";
      const fault = `temp${channel}_fault`;
      sensors.push({
        chip,
        device,
        label: label || channel,
        inputPath: join(path, input),
        faultPath: files.has(fault) ? join(path, fault) : undefined,
      });
    }
  }
  return sensors.sort(
    (a, b) =>
      naturalOrder.compare(a.chip, b.chip) ||
      naturalOrder.compare(a.device, b.device) ||
      naturalOrder.compare(a.inputPath, b.inputPath),
  );
}

/** Returns the chip's device name. Unlike the hwmon directory number, the device name is stable across reboots. */
async function readDeviceName(path: string, entry: string): Promise<string> {
  try {
    return basename(await readlink(join(path, "device")));
  } catch {
    return entry;
  }
}

async function findZones(folder: string): Promise<DetectedSensor[]> {
  const sensors: DetectedSensor[] = [];
  for (const entry of (await listDirectory(folder)).sort(naturalOrder.compare)) {
    if (!entry.startsWith("thermal_zone")) continue;
    const path = join(folder, entry);
    const chip = await readOptional(join(path, "type"));
    // A zone that contains a hwmon directory was already found as a chip.
    const isDuplicate = (await listDirectory(path)).some((file) => file.startsWith("hwmon"));
    if (chip === undefined || chip === "" || isDuplicate) continue;
    sensors.push({ chip, device: "", label: "", inputPath: join(path, "temp"), faultPath: undefined });
  }
  return sensors;
}

/** Reads the sensor's input file. Returns undefined if it cannot be read or the sensor reports that it is broken. */
async function readSensor(sensor: DetectedSensor): Promise<string | undefined> {
  if (sensor.faultPath !== undefined && (await readOptional(sensor.faultPath)) !== "0") return undefined;
  return readOptional(sensor.inputPath);
}

/** A sensor as listed by the kernel. */
interface DetectedSensor {
  /** Driver of a hwmon chip ("coretemp") or type of a thermal zone ("x86_pkg_temp"). */
  readonly chip: string;
  /** Distinguishes chips with the same name, which are numbered in the order they are found; "" for a zone. */
  readonly device: string;
  /** A label such as "Core 0", or the sensor's number if it has none; "" for a zone. */
  readonly label: string;
  readonly inputPath: string;
  /** A file that contains 1 while the sensor is broken; undefined if there is none. */
  readonly faultPath: string | undefined;
}

interface NamedSensor extends DetectedSensor {
  /** The sensor's name as it appears in the metric name, such as "coretemp_core_0". */
  readonly part: string;
  /** The sensor's name as shown to users, such as "coretemp Core 0". */
  readonly where: string;
  readonly isCpu: boolean;
}

/**
 * Assigns each sensor a unique name of the form `<chip>_<label>`, in lower case with underscores. If a machine has
 * several chips or labels with the same name, all but the first get a numeric suffix, so that adding a disk does not
 * rename the existing disk's sensor.
 */
export function nameSensors(found: readonly DetectedSensor[]): NamedSensor[] {
  const devicesByChip = new Map<string, string[]>();
  const usedNames = new Set<string>();
  return found.map((sensor) => {
    const devices = getOrInsert(devicesByChip, sensor.chip, () => []);
    if (!devices.includes(sensor.device)) devices.push(sensor.device);
    const order = devices.indexOf(sensor.device) + 1;
    const chip = order === 1 ? sensor.chip : `${sensor.chip} ${order}`;
    const where = sensor.label === "" ? chip : `${chip} ${sensor.label}`;
    const base = sanitize(where);
    let part = base;
    for (let i = 2; usedNames.has(part); i++) part = `${base}_${i}`;
    usedNames.add(part);
    return { ...sensor, part, where, isCpu: isCpuSensor(sensor, found) };
  });
}

function sanitize(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "_")
    .replace(/^_|_$/g, "")
    .slice(0, 64);
}

/** Drivers and thermal zones that measure processors. */
const CPU_CHIPS: ReadonlySet<string> = new Set([
  "coretemp",
  "k8temp",
  "k10temp",
  "zenpower",
  "via_cputemp",
  "x86_pkg_temp",
]);
/** Matches "cpu_thermal", "cpu0-thermal" and "cpu-big-thermal" on ARM boards. */
const CPU_ZONE = /^cpu[a-z0-9_-]*thermal/;

function isCpuSensor(sensor: DetectedSensor, all: readonly DetectedSensor[]): boolean {
  if (!CPU_CHIPS.has(sensor.chip) && !CPU_ZONE.test(sensor.chip)) return false;
  // On some AMD processors, Tctl is Tdie plus an offset of up to 27 degrees for fan control.
  const isControl = sensor.label === "Tctl";
  return !(isControl && all.some((other) => other.device === sensor.device && other.label === "Tdie"));
}

/**
 * The range of plausible temperatures. Unconnected inputs read 0, 127, 128, 255 or far below zero, and no working
 * machine is that cold or that hot.
 */
const PLAUSIBLE_RANGE = { aboveCelsius: -55, belowCelsius: 127 } as const;

/** Converts a reading in millidegrees to degrees Celsius. Returns NaN if the text is not a plausible temperature. */
export function parseTemperature(text: string | undefined): number {
  if (text === undefined || !/^-?\d{1,9}$/.test(text)) return Number.NaN;
  const celsius = Number(text) / 1_000;
  const plausible = celsius !== 0 && celsius > PLAUSIBLE_RANGE.aboveCelsius && celsius < PLAUSIBLE_RANGE.belowCelsius;
  return plausible ? celsius : Number.NaN;
}
