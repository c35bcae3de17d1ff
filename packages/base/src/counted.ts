/** A number with its noun, such as "1 file" or "1,200 files". The noun must form its plural with an "s". */
export function counted(count: number, noun: string): string {
  return `${String(count).replaceAll(/\B(?=(\d{3})+$)/g, ",")} ${noun}${count === 1 ? "" : "s"}`;
}
