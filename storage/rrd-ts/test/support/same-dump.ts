/** Compares two dumps. rrdtool rounds differently, so the last of eleven digits may be off by one. */
export function isSameDump(ours: string, theirs: string): boolean {
  if (ours === theirs) return true;
  const numberPattern = /-?\d\.\d{10}e[+-]\d+/g;
  // Ignore the time zone name, because the system recognizes more abbreviations than JavaScript does.
  const normalize = (text: string) => text.replaceAll(numberPattern, "#").replaceAll(/(\d\d:\d\d:\d\d) \S+/g, "$1");
  if (normalize(ours) !== normalize(theirs)) return false;
  const expected = theirs.match(numberPattern) ?? [];
  return (ours.match(numberPattern) ?? []).every((text, i) => {
    const [a, b] = [Number(text), Number(expected[i])];
    return text === expected[i] || Math.abs(a - b) <= Math.abs(b) * 1.01e-10;
  });
}
