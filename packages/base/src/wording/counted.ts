/** Formats a number with a noun, such as "1 file" or "1,200 files". The noun must form its plural with an "s". */
export function counted(count: number, noun: string): string {
  return `${groupDigits(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** Formats an integer with commas between the thousands, whatever the locale is. */
export function groupDigits(integer: number): string {
  return String(integer).replaceAll(/\B(?=(\d{3})+$)/g, ",");
}
