/** Parses command options, which can appear anywhere among the arguments, in short or long form. */
import { RrdError } from "../rrd-error.js";

export interface OptionRule {
  readonly short?: string;
  readonly takesValue: boolean;
}

/** Option rules, keyed by long name. */
export type OptionRules = Readonly<Record<string, OptionRule>>;

interface ParsedOption {
  readonly name: string;
  /** The option's value, or "" if it takes none. */
  readonly value: string;
}

export interface Arguments {
  readonly operands: readonly string[];
  /** The options in the order given. */
  readonly options: readonly ParsedOption[];
}

/**
 * Separates a command's options from its operands.
 * @param args the arguments after the command name
 * @throws RrdError
 */
export function parseOptions(args: readonly string[], rules: OptionRules): Arguments {
  const operands: string[] = [];
  const options: ParsedOption[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] as string;
    if (arg === "--") {
      operands.push(...args.slice(i + 1));
      break;
    }
    if (arg.startsWith("--")) {
      const position = arg.indexOf("=");
      const name = position < 0 ? arg.slice(2) : arg.slice(2, position);
      const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
      if (rule === undefined) throw new RrdError(`invalid option -- '${name}'`);
      let value = position < 0 ? "" : arg.slice(position + 1);
      if (rule.takesValue && position < 0) {
        const next = args[++i];
        if (next === undefined) throw new RrdError(`option requires argument -- '${name}'`);
        value = next;
      }
      options.push({ name, value });
    } else if (arg.startsWith("-") && arg.length > 1) {
      i += parseShortOptions(arg, args[i + 1], rules, options);
    } else operands.push(arg);
  }
  if (options.some(({ name }) => name === "daemon")) {
    throw new RrdError("--daemon is not supported: files must be accessed directly");
  }
  return { operands, options };
}

/**
 * Parses a group of short options in one argument. The last option may take its value from the same argument or the
 * next.
 * @returns the number of additional arguments consumed
 */
function parseShortOptions(arg: string, next: string | undefined, rules: OptionRules, options: ParsedOption[]): number {
  for (let position = 1; position < arg.length; position++) {
    const letter = arg[position] as string;
    const entry = Object.entries(rules).find(([, { short }]) => short === letter);
    if (entry === undefined) throw new RrdError(`invalid option -- '${letter}'`);
    const [name, { takesValue }] = entry;
    if (!takesValue) {
      options.push({ name, value: "" });
      continue;
    }
    const rest = arg.slice(position + 1);
    if (rest !== "") options.push({ name, value: rest });
    else if (next === undefined) throw new RrdError(`option requires an argument -- '${letter}'`);
    else options.push({ name, value: next });
    return rest === "" ? 1 : 0;
  }
  return 0;
}

/** Returns the last value given for an option; undefined if the option is absent. */
export function getOption({ options }: Arguments, name: string): string | undefined {
  return options.findLast((option) => option.name === name)?.value;
}
