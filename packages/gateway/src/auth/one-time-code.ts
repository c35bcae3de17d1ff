import type { Random } from "@holdfast/runtime";
import type { Factor } from "./factors.ts";

const codeCount = 1_000_000;
const fourBytes = 2 ** 32;

/** Returns six random digits, all equally likely. */
export function newCode(random: Random): string {
  for (;;) {
    const bytes = random.bytes(4);
    const value = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
    // The last values would make low codes more likely.
    if (value < fourBytes - (fourBytes % codeCount)) return String(value % codeCount).padStart(6, "0");
  }
}

/** Takes a code as people type it: "123 456", "123-456". Undefined if it has not six digits. */
export function typedCode(text: string): string | undefined {
  const digits = text.replaceAll(/[\s-]/g, "");
  return /^[0-9]{6}$/.test(digits) ? digits : undefined;
}

/** The message with a code. */
export function codeMessage(factor: Factor["kind"], code: string): { readonly subject: string; readonly text: string } {
  const shown = `${code.slice(0, 3)} ${code.slice(3)}`;
  const text = `${shown} is your code to sign in to Holdfast. It works for 5 minutes.`;
  const warning =
    "Somebody just gave your password. If that was not you, change it. Nobody gets in without this code, so tell it to nobody.";
  return { subject: `${shown} is your code`, text: factor === "sms" ? text : `${text}\n\n${warning}\n` };
}
