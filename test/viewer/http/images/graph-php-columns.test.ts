import { expect, test } from "vitest";
import { getReportColumns } from "../../../../viewer/http/images/graph-php-columns.js";

/** The columns that ganglia-web 3.7.5 writes when all metrics exist. */
test.each([
  ["load_report", "1-min,CPUs ,Procs"],
  ["cpu_report", "User\\g,Nice\\g,System\\g,Wait\\g,Steal\\g,Sintr\\g,Idle\\g"],
  ["mem_report", "Use\\g,Share\\g,Cache\\g,Buffer\\g,Free\\g,Swap\\g,Total\\g"],
  ["network_report", "In ,Out"],
  ["packet_report", "In ,Out"],
  ["metric", "load_one   "],
])("%s has the same columns as in ganglia-web", (report, names) => {
  const what = getReportColumns(report, "load_one", { cluster: "c", host: "n1" });
  expect(what !== undefined && "names" in what && what.names?.join(",")).toBe(names);
});
