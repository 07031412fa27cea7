/** Generates C code for the node sensor: the table of all metrics, from sensors/probes, and the texts of its services. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { METRIC_TYPES, SLOPES } from "../../core/model/hosts/metric.js";
import { gmondSpec, type MetricSpec } from "../probes/probe.js";
import { PROBE_SPECS } from "../probes/specs.js";

const OF_SERVERS = { units: "", slope: "both", tmaxS: 180, decimals: 0, group: "disk" } as const;

/** What the sensor sends besides the values of its probes. */
const OWN_SPECS: readonly MetricSpec[] = [
  gmondSpec("heartbeat", 0, "Last Start", "When the sensor was started, seconds since 1970"),
  gmondSpec("gexec", 0, "Gexec Status", "Whether gexec, a program to start jobs, is available"),
  gmondSpec("location", 0, "Location", "Where the machine is"),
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
    ...OF_SERVERS,
    name: "fs_responding",
    type: "uint8",
    title: "Shared File Systems Respond",
    description: "1 if all shared file systems respond, else 0",
  },
  {
    ...OF_SERVERS,
    name: "fs_silent",
    type: "string",
    title: "Silent File Systems",
    description: "Shared file systems that do not respond",
  },
];

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, "../../package.json"), "utf8"));

/** All metrics in the node sensor's table. */
export const NODE_SPECS: readonly MetricSpec[] = [...PROBE_SPECS, ...OWN_SPECS];

/** What gpu.c reports in addition. These are sent as custom metrics, so they are not in the table. */
export const NVIDIA_SPECS: readonly Pick<MetricSpec, "name" | "type" | "units" | "tmaxS">[] = [
  { name: "gpu*_temp", type: "double", units: "Celsius", tmaxS: 60 },
  { name: "gpu_throttled", type: "double", units: "GPUs", tmaxS: 60 },
];

/** @returns the text of specs.c */
export function specsTable(): string {
  const rows = NODE_SPECS.map(({ name, type, units, slope, tmaxS, decimals, group, title, description }) => {
    const texts = [name, units, group, title, description].map((text) => JSON.stringify(text)).join(", ");
    return `    [${constant(name)}] = {${texts}, ${constant(`type ${type}`)}, ${constant(`slope ${slope}`)}, ${tmaxS}, ${decimals}},`;
  });
  return `#include "specs.h"

const struct spec SPECS[METRIC_COUNT] = {
${rows.join("\n")}
};
`;
}

/** @returns the text of specs.h */
export function specsHeader(): string {
  return `/** Generated from sensors/probes/specs.ts by sensors/node/build.mjs. */
#ifndef SPECS_H
#define SPECS_H

#include <stdint.h>

#define SENSOR_VERSION ${JSON.stringify(version)}

enum type { ${METRIC_TYPES.map((type) => constant(`type ${type}`)).join(", ")} };
/** The numbers are those of Ganglia's packets. */
enum slope { ${SLOPES.map((slope) => constant(`slope ${slope}`)).join(", ")} };

/** A star in name, title and description stands for a part of the machine. */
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
${NODE_SPECS.map(({ name }) => `  ${constant(name)},`).join("\n")}
  METRIC_COUNT
};

extern const struct spec SPECS[METRIC_COUNT];

#endif
`;
}

/** @returns the text of services.h: the unit files that `grate-sensor install` writes, and the page of nodes */
export function servicesHeader(): string {
  const names = readdirSync(import.meta.dirname).filter((name) => /\.(service|socket|html)$/.test(name));
  const texts = names.map((name) => {
    const text = readFileSync(join(import.meta.dirname, name), "utf8");
    // The page loses its indentation and comments.
    const short = name.endsWith(".html") ? text.replace(/^ +(\/\/.*\n)?/gm, "") : text;
    return `#define ${constant(name)} ${JSON.stringify(short)}\n`;
  });
  return texts.join("");
}

/** "temp_*" becomes TEMP. */
function constant(text: string): string {
  return text
    .toUpperCase()
    .replace(/[^A-Z0-9]+/g, "_")
    .replace(/_$/, "");
}
