import { XMLParser } from "fast-xml-parser";
import { describe, expect, it } from "vitest";
import { escapeXml } from "../../../../core/wire/xml/escape.js";

describe("escapeXml", () => {
  it.each([
    ["plain text / 100 %", "plain text / 100 %"],
    [`<a b="c" d='e'> & ]]>`, "&lt;a b=&quot;c&quot; d=&apos;e&apos;&gt; &amp; ]]&gt;"],
    ["tab\tline\nreturn\r", "tab&#9;line&#10;return&#13;"],
    ["é 中 \u007f\u0085", "&#233; &#20013; &#127;&#133;"],
    ["🖥", "&#128421;"],
    ["a\u0000\u0001\u001fb", "ab"],
    ["\ud800x\udfff", "x"],
    ["\ufffd\ufffe\uffff", "&#65533;"],
  ])("escapes %j as %j", (text, escaped) => {
    expect(escapeXml(text)).toBe(escaped);
  });
});

it("produces text that parses back to the original", () => {
  const text = `all of it: <&>"' é 中 🖥 \t\n`;
  const parser = new XMLParser({ ignoreAttributes: false, trimValues: false, htmlEntities: true });
  expect(parser.parse(`<a text="${escapeXml(text)}"/>`)).toEqual({ a: { "@_text": text } });
});
