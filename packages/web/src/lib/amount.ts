/**
 * Parses a number that the user typed, with a decimal point or comma, and converts it to a smaller unit. For example,
 * "1.5" minutes with a scale of 60,000 is 90,000 milliseconds. An empty field gives 0, which the server's settings use
 * for "not set". Any other text that is not a positive number gives undefined.
 */
export function parseAmount(text: string, scale: number): number | undefined {
  const trimmed = text.trim();
  if (trimmed === "") return 0;
  // "1,000" is rejected, because it means a thousand in some countries and one in others.
  if (!/^\d{1,9}(\.\d+|,\d{1,2})?$/.test(trimmed)) return undefined;
  return Math.round(Number(trimmed.replace(",", ".")) * scale) || undefined;
}

/** The reverse of `parseAmount`. */
export function formatAmount(amount: number, scale: number): string {
  return amount === 0 ? "" : String(Number((amount / scale).toFixed(6)));
}
