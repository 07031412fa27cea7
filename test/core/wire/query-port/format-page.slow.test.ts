/** Validates the examples in the query port specification with xmllint. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { DTD } from "../../../../core/wire/query-port/index.js";
import { findProgram } from "../../../setup/peers.mjs";
import { documents } from "./format-page-support.js";

const xmllint = findProgram("xmllint");
const folder = mkdtempSync(join(tmpdir(), "grate-dtd-"));
afterAll(() => rmSync(folder, { recursive: true }));
const dtdFile = join(folder, "grate.dtd");
writeFileSync(dtdFile, DTD);

describe.skipIf(xmllint === undefined)("example documents conform to the DTD (needs xmllint)", () => {
  test.each(documents.map((text, i) => [i + 1, text] as const))("validates example %i", (_number, text) => {
    const args = ["--noout", "--nonet", "--dtdvalid", dtdFile, "-"];
    expect(spawnSync(xmllint ?? "", args, { input: text, encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
  });
});
