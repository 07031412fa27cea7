import { expect, test } from "vitest";
import { formatAlertLocation } from "../../../../core/model/alerts/alert-location.js";

test.each<[labels: Readonly<Record<string, string>>, location: string]>([
  [{}, "everything"],
  [{ cluster: "khab" }, "cluster khab"],
  [{ cluster: "khab", host: "node3" }, "node3 (khab)"],
  [{ cluster: "khab", host: "node3", rack: "r1", rank: "2", plane: "0", team: "x" }, "node3 (khab)"],
  [{ cluster: "khab", disk: "sda", host: "node3", team: "x" }, "node3, disk sda (khab)"],
  [{ host: "node3", core: "1", gpu: "0" }, "node3, core 1, gpu 0"],
  [{ cluster: "khab", rack: "r1" }, "rack r1 (khab)"],
  [{ rack: "r1", team: "x" }, "rack r1, team x"],
  [{ source: "ganglia" }, "source ganglia"],
])("formats the labels %j as %s", (labels, location) => {
  expect(formatAlertLocation(labels)).toBe(location);
});
