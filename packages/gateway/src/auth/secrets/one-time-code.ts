import type { Random } from "@holdfast/runtime";

const codeCount = 1_000_000;
const uint32Count = 2 ** 32;

/** Returns six random digits, all equally likely. */
export function newCode(random: Random): string {
  for (;;) {
    const bytes = random.bytes(4);
    const value = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
    // Reject values above the highest multiple of a million, because they would make low codes more likely than high
    // codes.
    if (value < uint32Count - (uint32Count % codeCount)) return String(value % codeCount).padStart(6, "0");
  }
}

/** Returns the digits of a typed code such as "123 456" or "123-456", or undefined if there are not exactly six. */
export function typedCode(text: string): string | undefined {
  const digits = text.replaceAll(/[\s-]/g, "");
  return /^[0-9]{6}$/.test(digits) ? digits : undefined;
}
