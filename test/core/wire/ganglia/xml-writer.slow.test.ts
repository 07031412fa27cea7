/** Uses xmllint to validate the documents that we write. */
import { execFileSync, spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { documents } from "./xml-writer-support.js";

const XMLLINT = "xmllint";
const hasXmllint = spawnSync(XMLLINT, ["--version"]).status === 0;

function validate(xml: string): void {
  execFileSync(XMLLINT, ["--valid", "--noout", "-"], {
    input: Buffer.from(xml, "latin1"),
    stdio: ["pipe", "pipe", "pipe"],
  });
}

describe("whole documents", () => {
  // xmllint may be missing only on machines that do not run the full test suite.
  it.skipIf(!hasXmllint).each(documents)("are valid according to their own DTD: %s", (_name, render) => {
    const xml = render();
    expect(() => validate(xml)).not.toThrow();
    expect(() => validate(xml.replace("</GANGLIA_XML>", "<NOPE/></GANGLIA_XML>"))).toThrow();
  });
});
