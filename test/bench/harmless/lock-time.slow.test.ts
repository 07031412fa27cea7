/** The test input is in the format that strace writes with -f -tt -o. The process ids and times are fake. */
import { describe, expect, it } from "vitest";
import { parseVisits } from "./lock-time.js";

const CLIENT_ADDRESS = '{sa_family=AF_INET, sin_port=htons(40312), sin_addr=inet_addr("10.77.0.12")}, [16]';

describe("parsing client connections from an strace log", () => {
  it.each([
    [
      "with a five-digit process id",
      [`12345 03:05:00.100000 accept(7, ${CLIENT_ADDRESS}) = 9`, "12345 03:05:00.350000 close(9) = 0"],
    ],
    [
      "with a three-digit process id, which strace pads with spaces",
      [`123   03:05:00.100000 accept(7, ${CLIENT_ADDRESS}) = 9`, "123   03:05:00.350000 close(9) = 0"],
    ],
    [
      "with a seven-digit process id",
      [`1234567 03:05:00.100000 accept(7, ${CLIENT_ADDRESS}) = 9`, "1234567 03:05:00.350000 close(9) = 0"],
    ],
    [
      "with accept4",
      [`12345 03:05:00.100000 accept4(7, ${CLIENT_ADDRESS}, SOCK_CLOEXEC) = 9`, "12345 03:05:00.350000 close(9) = 0"],
    ],
    [
      "when another thread interrupts its calls",
      [
        "12345 03:05:00.000000 accept(7,  <unfinished ...>",
        "12346 03:05:00.050000 close(4)          = 0",
        `12345 03:05:00.100000 <... accept resumed>${CLIENT_ADDRESS}) = 9`,
        "12345 03:05:00.350000 close(9 <unfinished ...>",
        "12346 03:05:00.360000 close(5)          = 0",
        "12345 03:05:00.370000 <... close resumed>) = 0",
      ],
    ],
  ])("parses a connection from accept to close %s", (_what, lines) => {
    const [visit, ...others] = parseVisits(`${lines.join("\n")}\n`);
    expect(visit?.client).toBe("10.77.0.12");
    expect(visit?.heldMs).toBeCloseTo(250, 6);
    expect(others).toEqual([]);
  });

  it.each([
    ["a client that is still being served", [`12345 03:05:00.1 accept(7, ${CLIENT_ADDRESS}) = 9`]],
    ["a descriptor that was never accepted", ["12345 03:05:00.1 close(9) = 0"]],
    ["an incomplete line", [`12345 03:05:00.1 accept(7, ${CLIENT_ADDRESS}) = 9`, "12345 03:05:0"]],
  ])("ignores %s", (_what, lines) => {
    expect(parseVisits(lines.join("\n"))).toEqual([]);
  });
});
