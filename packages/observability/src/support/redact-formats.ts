import { parseObject } from "@holdfast/base";
import type { Redactor } from "./redactor.ts";

/** Redacts a line of a log. Lines that are not JSON, such as the report of a crash, become `{"output": ...}`. */
export function redactLogLine(redactor: Redactor, line: string): string {
  const fields = parseObject(line);
  if (typeof fields?.["event"] !== "string") return JSON.stringify({ output: redactor.stackLine(line) });
  const { event, time, level, ...rest } = fields;
  // This event lists the settings, with every value as text.
  const redacted = event === "process.starting" ? redactSettings(redactor, rest) : redactor.logFields(rest);
  return JSON.stringify(Object.assign({}, redactor.value({ time, level, event }), redacted));
}

/** The settings whose values are numbers. Other settings that consist of digits may be passwords. */
const numericSetting = /^(?:id|pid|port|masters|chunkservers|replication)$|(?:Port|Bytes|Ms|Seconds|Min|Max|Percent)$/;

/** Redacts settings whose values have been converted to text. */
export function redactSettings(redactor: Redactor, settings: Readonly<Record<string, unknown>>): unknown {
  const typed = Object.entries(settings).map(([name, value]): [string, unknown] => {
    if (value === "true" || value === "false") return [name, value === "true"];
    return [name, numericSetting.test(name) && /^-?\d+$/.test(String(value)) ? Number(value) : value];
  });
  return redactor.value(Object.fromEntries(typed));
}

/** Redacts the labels of metrics in the Prometheus text format, and drops all lines that are not samples. */
export function redactMetrics(redactor: Redactor, text: string): string {
  const samples = text.split("\n").flatMap((line) => {
    const [, name, labels = "", value] = /^(\w+)(?:\{(.*)\})? ([\d.e+-]+|[+-]?Inf|NaN)$/.exec(line) ?? [];
    if (name === undefined) return [];
    const redacted = [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(
      ([, label = "", labelValue = ""]) => `${label}=${JSON.stringify(redactor.field(label, labelValue))}`,
    );
    return `${name}${redacted.length === 0 ? "" : `{${redacted.join(",")}}`} ${value}\n`;
  });
  return samples.join("");
}
