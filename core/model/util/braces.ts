/** Templates with variables in braces: "{count} hosts are down". */

export type TemplateValues = Readonly<Record<string, string | number>>;

/** Fills in the variables of a template. Unknown names in braces are left unchanged. */
export function fillTemplate(
  text: string,
  values: TemplateValues,
  formatNumber: (value: number) => string = String,
): string {
  // Use a replacer function. In a replacement string, sequences such as "$&" from untrusted input would be expanded.
  return text.replace(/\{(\w+)\}/g, (match, name: string) => {
    const variable = Object.hasOwn(values, name) ? values[name] : undefined;
    return typeof variable === "number" ? formatNumber(variable) : (variable ?? match);
  });
}
