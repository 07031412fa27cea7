import { describe, expect, test } from "vitest";
import { parseTree } from "../../../../core/wire/query-port/element.js";
import { ProtocolError } from "../../../../core/wire/query-port/errors.js";
import { escapeXml } from "../../../../core/wire/xml/escape.js";

describe("parseTree", () => {
  test.each<[string, string, string]>([
    ["with the five predefined entities", "<A>&lt;&gt;&amp;&quot;&apos;</A>", "<>&\"'"],
    ["with an escaped entity, decoding it only once", "<A>&amp;lt;</A>", "&lt;"],
    ["with numeric character references", "<A>&#233;&#x20AC;&#128512;</A>", "é€😀"],
    ["without trimming whitespace", "<A> \n a\r\nb\rc </A>", " \n a\nb\nc "],
    ["around a comment and an element", "<A>1<!-- <B> -->2<B>x</B>3</A>", "123"],
    ["from a CDATA section", "<A>1<![CDATA[<&]]></A>", "1<&"],
    ["after skipping a DTD", "<!DOCTYPE A [ <!ATTLIST A X CDATA #IMPLIED> ]><A>x</A>", "x"],
    ["after skipping parameter entities", "<!DOCTYPE A [%x;]><A>x</A>", "x"],
  ])("reads text content %s", (_name, document, expected) => {
    expect(parseTree(document).text).toBe(expected);
  });

  test.each(["", " ", "a&b<c>\"'", "é \u{1F600} \u007f", "tab\tnewline\nreturn\r", "]]>", "&amp;"])(
    "round-trips text and attributes escaped by escapeXml: %j",
    (text) => {
      const element = parseTree(`<A X="${escapeXml(text)}">${escapeXml(text)}</A>`);
      expect([element.string("X"), element.text]).toEqual([text, text]);
    },
  );

  test("reads attributes that have the same names as Object members", () => {
    const element = parseTree('<A __proto__="1"/>');
    expect([element.optional("__proto__"), element.optional("toString")]).toEqual(["1", undefined]);
  });
});

describe("parseTree with invalid input", () => {
  test.each<[string, string]>([
    ["nothing", ""],
    ["only whitespace", " \n"],
    ["only a declaration", '<?xml version="1.0"?>'],
    ["text before the element", "x<A/>"],
    ["text after the element", "<A/>x"],
    ["two root elements", "<A/><B/>"],
    ["an unclosed element", "<A><B></B>"],
    ["crossed tags", "<A><B></A></B>"],
    ["an end tag without a start tag", "</A>"],
    ["an extra end tag", "<A/></A>"],
    ["an end tag with an attribute", '<A></A X="1">'],
    ["a self-closing end tag", "<A></A/>"],
    ["a tag without a name", "< A/>"],
    ["a name that begins with a digit", "<1/>"],
    ["an unquoted attribute value", "<A X=1/>"],
    ["an attribute without a value", "<A X/>"],
    ["attributes without a space between them", '<A X="1"Y="2"/>'],
    ["a duplicate attribute", '<A X="1" X="1"/>'],
    ["< in an attribute", '<A X="<"/>'],
    ["a bare &", "<A>a & b</A>"],
    ["an unknown entity", "<A>&nbsp;</A>"],
    ["a reference to NUL", "<A>&#0;</A>"],
    ["a reference to a control character", "<A>&#1;</A>"],
    ["a reference to half a surrogate pair", "<A>&#xD800;</A>"],
    ["a reference outside the Unicode range", "<A>&#x110000;</A>"],
    ["a control character", "<A>\u0001</A>"],
    ["a NUL after the end", "<A/>\u0000"],
    ["custom entities", '<!DOCTYPE A [<!ENTITY x "y">]><A>&x;</A>'],
    ["a DTD inside the element", "<A><!DOCTYPE A></A>"],
    ["two DTDs", "<!DOCTYPE A><!DOCTYPE A><A/>"],
    ["an unterminated DTD", "<!DOCTYPE A [ <A/>"],
    ["an unterminated comment", "<A/><!-- x"],
    ["an unterminated processing instruction", "<A/><?x"],
  ])("rejects %s", (_name, document) => {
    expect(() => parseTree(document)).toThrow(ProtocolError);
  });

  test("rejects elements nested more deeply than the limit", () => {
    const nest = (depth: number) => "<A>".repeat(depth) + "</A>".repeat(depth);
    expect(parseTree(nest(16)).name).toBe("A");
    expect(() => parseTree(nest(17))).toThrow("more than 16 levels of nested elements");
  });

  test("rejects a document larger than the limit", () => {
    expect(() => parseTree(" ".repeat(2 ** 27 + 1))).toThrow("document exceeds 134217728 characters");
  });

  test("rejects a document truncated at any position", () => {
    const whole = '<?xml version="1.0"?><A X="1"><B>t&amp;</B><!-- c --><C Y=\'2\'/></A>';
    for (let end = 0; end < whole.length; end++) {
      expect(() => parseTree(whole.slice(0, end)), whole.slice(0, end)).toThrow(ProtocolError);
    }
    expect(parseTree(whole).children).toHaveLength(2);
  });

  test("rejects a megabyte of invalid opening markup in linear time", () => {
    expect(() => parseTree(`<A ${"X='".repeat(300_000)}`)).toThrow(ProtocolError);
    expect(() => parseTree(`<A>${"&#".repeat(300_000)}</A>`)).toThrow(ProtocolError);
    expect(() => parseTree(`<!DOCTYPE A ${" ".repeat(300_000)}`)).toThrow(ProtocolError);
    expect(() => parseTree(`<A${" ".repeat(300_000)}/>`)).toThrow(ProtocolError);
  });
});
