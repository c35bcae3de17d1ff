/**
 * Reads a typed number, with a dot or a comma, as a whole number of the smaller unit: "1.5" with a scale of 60,000 is
 * 90,000. An empty text is 0. Undefined for anything but a positive number.
 */
export function parseAmount(text: string, scale: number): number | undefined {
  const trimmed = text.trim();
  if (trimmed === "") return 0;
  // "1,000" is a thousand for some and one for others.
  if (!/^\d{1,9}(\.\d+|,\d{1,2})?$/.test(trimmed)) return undefined;
  return Math.round(Number(trimmed.replace(",", ".")) * scale) || undefined;
}

/** The reverse of `parseAmount`. */
export function formatAmount(amount: number, scale: number): string {
  return amount === 0 ? "" : String(Number((amount / scale).toFixed(6)));
}
