/**
 * Parses a typed number, with a decimal point or comma, as a whole number of a smaller unit: "1.5" with a scale of
 * 60,000 is 90,000. Returns 0 for an empty field, and undefined for anything else that is not a positive number.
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
