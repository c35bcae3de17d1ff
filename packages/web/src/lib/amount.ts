import { decimalSeparator } from "./format.ts";

/**
 * Parses a number that the user typed, with a decimal point or comma, and converts it to a smaller unit. For example,
 * "1.5" minutes with a scale of 60,000 is 90,000 milliseconds. An empty field gives 0, which the server's settings use
 * for "not set". Any other text that is not a positive number gives undefined.
 */
export function parseAmount(text: string, scale: number, separator = decimalSeparator): number | undefined {
  const trimmed = text.trim();
  if (trimmed === "") return 0;
  if (!/^\d{1,9}([.,]\d+)?$/.test(trimmed)) return undefined;
  // "1,000" in English and "1.000" in German are rejected, because the user may mean a thousand or one.
  if (/^[1-9]\d*[.,]\d{3}/.test(trimmed) && !trimmed.includes(separator)) return undefined;
  return Math.round(Number(trimmed.replace(",", ".")) * scale) || undefined;
}

/** Formats an amount as text that `parseAmount` can read. An amount of 0 gives an empty string. */
export function formatAmount(amount: number, scale: number, decimalsMax = 6): string {
  if (amount === 0) return "";
  const digits = (amount / scale).toFixed(decimalsMax).replace(/\.?0+$/, "");
  return digits.replace(".", decimalSeparator);
}
