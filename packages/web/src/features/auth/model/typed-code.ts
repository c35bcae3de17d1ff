/** The number of digits in a one-time code. */
export const codeLength = 6;

/** Extracts the code from typed or pasted text: "Your code: 123 456" -> "123456". */
export function codeDigits(text: string): string {
  return text.replaceAll(/[^0-9]/g, "").slice(0, codeLength);
}

/** Splits a code into two groups, which are easier to read: "1234" -> "123 4". */
export function shownCode(digits: string): string {
  return digits.length > 3 ? `${digits.slice(0, 3)} ${digits.slice(3)}` : digits;
}
