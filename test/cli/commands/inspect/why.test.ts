import { expect, test } from "vitest";
import { parseMoment, resolveRange } from "../../../../cli/commands/inspect/why.js";
import { analyzeSituation, BUSY_HOST, during, FILE_SERVER } from "../../../support/situation.js";

/** 16:00 in Berlin. */
const NOW_MS = Date.parse("2026-03-18T15:00Z");

test.each([
  ["14:50", "15:25", "18T13:50 18T14:25"],
  ["17:00", "17:30", "17T16:00 17T16:30"],
  ["23:50", "0:10", "17T22:50 17T23:10"],
  ["yesterday 14:50", "15:25", "17T13:50 17T14:25"],
  ["15:30", "16:30", "18T14:30 18T15:00"],
  ["-2h", undefined, "18T13:00 18T15:00"],
  [undefined, "15:25", "18T13:55 18T14:25"],
])("parses --from %s --to %s as %s UTC", (from, to, expected) => {
  const range = resolveRange(
    { ...(from && { from: parseMoment(from) }), ...(to && { to: parseMoment(to) }) },
    NOW_MS,
    "Europe/Berlin",
  );
  expect([range.fromMs, range.toMs].map((ms) => new Date(ms).toISOString().slice(8, 16)).join(" ")).toBe(expected);
});

test.each(["24:00", "14:5", "tomorrow 14:50", ""])("rejects %j as a time", (text) => {
  expect(() => parseMoment(text)).toThrow('Expected a time such as "14:50"');
});

test("prints the facts, changes, jobs and unchanged metrics", async () => {
  const { lines } = await analyzeSituation({
    hosts: {
      "cn[1-4]": BUSY_HOST,
      cn1: { bytes_out: during(1e9, 2e7) },
      nfs1: { ...FILE_SERVER, io_busymax: during(98, 27), bytes_in: during(1.7e9, 7e8) },
    },
    infra: ["nfs1"],
    jobs: [{ id: "7", name: "blast\u001b[2J", hosts: "cn[1-2]" }],
    noise: 0,
  });
  expect(lines.join("\n")).toMatchInlineSnapshot(`
    "khab, 14:50 to 15:25, compared with 13:40 to 14:50

    From 14:50, the disks of nfs1 were 98 % busy (usually 27 %). At about the same time, nfs1 received 1.7 GB/s (usually 700 MB/s). Meanwhile, cn1 sent 1 GB/s (usually 20 MB/s). The hosts of job 7 (blast\\x1b[2J, eva) sent at least 980 MB/s to other hosts, on average.

    DIFFERENT   WHERE     VALUE    BEFORE  FROM   TO
    io_busymax  nfs1       98 %      27 %  14:50  15:25
    bytes_in    nfs1   1.7 GB/s  700 MB/s  14:50  15:25
    bytes_out   cn1      1 GB/s   20 MB/s  14:50  15:25

    TOP USAGE                  HOSTS     NETWORK  BEFORE
    job 7 (blast\\x1b[2J, eva)  cn[1-2]  980 MB/s   0 B/s

    Not different: cpu_idle, cpu_system, cpu_temp, cpu_user, cpu_wio, fan_speed, io_nread, io_nwrite, load_one, mem_free, net_speed, power, swap_free, up
    Not measured: RDMA"
  `);
});
