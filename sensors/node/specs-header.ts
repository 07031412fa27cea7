/**
 * Generates C code for the node sensor: the table of all metrics defined in sensors/probes, and the sensor's unit
 * files.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { METRIC_TYPES, SLOPES } from "../../core/model/hosts/metric.js";
import { gmondSpec, type MetricSpec } from "../probes/probe.js";
import { PROBE_SPECS } from "../probes/specs.js";

const SHARED_FS_DEFAULTS = { units: "", slope: "both", tmaxS: 180, decimals: 0, group: "disk" } as const;

/** The metrics that the sensor sends in addition to those in PROBE_SPECS. */
const OWN_SPECS: readonly MetricSpec[] = [
  gmondSpec("heartbeat", 0, "Last Start", "Sensor start time (Unix time)"),
  gmondSpec("gexec", 0, "Gexec Status", "Whether the gexec job launcher is available"),
  gmondSpec("location", 0, "Location", "Physical location of the machine"),
  {
    name: "grate_sensor",
    type: "string",
    units: "",
    slope: "zero",
    tmaxS: 1_200,
    decimals: 0,
    group: "core",
    title: "Sensor Version",
    description: "Version of the node sensor",
  },
  {
    ...SHARED_FS_DEFAULTS,
    name: "fs_responding",
    type: "uint8",
    title: "Shared File Systems Respond",
    description: "1 if all shared file systems are responding; 0 otherwise",
  },
  {
    ...SHARED_FS_DEFAULTS,
    name: "fs_silent",
    type: "string",
    title: "Silent File Systems",
    description: "Shared file systems that are not responding",
  },
];

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, "../../package.json"), "utf8"));

/** All metrics in the node sensor's table. */
export const NODE_SPECS: readonly MetricSpec[] = [...PROBE_SPECS, ...OWN_SPECS];

/** Additional metrics that gpu.c reports. They are sent as custom metrics, so they are not in the table. */
export const NVIDIA_SPECS: readonly Pick<MetricSpec, "name" | "type" | "units" | "tmaxS">[] = [
  { name: "gpu*_temp", type: "double", units: "Celsius", tmaxS: 60 },
  { name: "gpu_throttled", type: "double", units: "GPUs", tmaxS: 60 },
];

/** Generates specs.c, which defines the table of all metrics. */
export function generateSpecsTable(): string {
  const rows = NODE_SPECS.map(({ name, type, units, slope, tmaxS, decimals, group, title, description }) => {
    const strings = [name, units, group, title, description].map((text) => JSON.stringify(text)).join(", ");
    return `    [${toConstantName(name)}] = {${strings}, ${toConstantName(`type ${type}`)}, ${toConstantName(`slope ${slope}`)}, ${tmaxS}, ${decimals}},`;
  });
  return `#include "specs.h"

const struct spec SPECS[METRIC_COUNT] = {
${rows.join("\n")}
};
`;
}

/** Generates specs.h, which declares the metric table, its enums and the sensor's version. */
export function generateSpecsHeader(): string {
  return `/** Generated from sensors/probes/specs.ts by sensors/node/build.mjs. */
#ifndef SPECS_H
#define SPECS_H

#include <stdint.h>

#define SENSOR_VERSION ${JSON.stringify(version)}

enum type { ${METRIC_TYPES.map((type) => toConstantName(`type ${type}`)).join(", ")} };
/** The values match those in Ganglia's packets. */
enum slope { ${SLOPES.map((slope) => toConstantName(`slope ${slope}`)).join(", ")} };

/** An asterisk in the name, title and description stands for a part of the machine. */
struct spec {
  const char *name;
  const char *units;
  const char *group;
  const char *title;
  const char *description;
  uint8_t type;
  uint8_t slope;
  uint16_t tmax_s;
  uint8_t decimals;
};

enum metric {
${NODE_SPECS.map(({ name }) => `  ${toConstantName(name)},`).join("\n")}
  METRIC_COUNT
};

extern const struct spec SPECS[METRIC_COUNT];

#endif
`;
}

/**
 * Generates services.h, which contains the unit files that `grate-sensor install` writes and the HTML page that lists
 * the nodes.
 */
export function generateServicesHeader(): string {
  const names = readdirSync(import.meta.dirname).filter((name) => /\.(service|socket|html)$/.test(name));
  const strings = names.map((name) => {
    const text = readFileSync(join(import.meta.dirname, name), "utf8");
    // Indentation and comments are stripped from the page.
    const minified = name.endsWith(".html") ? text.replace(/^ +(\/\/.*\n)?/gm, "") : text;
    return `#define ${toConstantName(name)} ${JSON.stringify(minified)}\n`;
  });
  return strings.join("");
}

/** Converts a name to a C constant: "temp_*" becomes TEMP. */
function toConstantName(text: string): string {
  return text
    .toUpperCase()
    .replace(/[^A-Z0-9]+/g, "_")
    .replace(/_$/, "");
}
