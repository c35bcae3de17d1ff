import { groupDigits } from "./counted.ts";

const units = ["B", "kB", "MB", "GB", "TB", "PB"] as const;

/** Formats a size for people, in powers of 1000: "0 B", "812 B", "2.4 MB", "41 GB". */
export function formatBytes(sizeBytes: number): string {
  let value = sizeBytes;
  let unit = 0;
  // The thresholds allow for rounding: 999.5 kB is shown as "1.0 MB", and 9.95 MB as "10 MB".
  while (value >= 999.5 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  const digits = unit > 0 && value < 9.95 ? 1 : 0;
  return `${value.toFixed(digits)} ${units[unit] ?? "B"}`;
}

/**
 * Returns a formatter for the sizes that appear in one message. It works like `formatBytes`, but shows exact byte
 * counts where rounding would make two different sizes look equal.
 */
export function distinctBytesFormat(allBytes: readonly number[]): (sizeBytes: number) => string {
  return (sizeBytes) => {
    const rounded = formatBytes(sizeBytes);
    const isAmbiguous = allBytes.some((other) => other !== sizeBytes && formatBytes(other) === rounded);
    return isAmbiguous ? `${groupDigits(sizeBytes)} bytes` : rounded;
  };
}
