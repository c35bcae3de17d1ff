import { createInterface } from "node:readline/promises";
import { Writable } from "node:stream";
import { HoldfastError } from "@holdfast/base";

/** Prompts on standard error for one line of input. Throws `cancelled` if the user presses Ctrl+C. */
export async function readLine(question: string, { isShown }: { readonly isShown: boolean }): Promise<string> {
  const unseen = new Writable({ write: (_text, _encoding, done) => done() });
  const output = isShown ? process.stderr : unseen;
  const lines = createInterface({ input: process.stdin, output, terminal: process.stdin.isTTY });
  // Without this signal, the question would never settle if the input ends before a line is complete.
  const inputEnd = new AbortController();
  lines.once("close", () => inputEnd.abort());
  try {
    // Print the prompt only now that `readline` has turned off the terminal's echo, so that no input is shown.
    if (!isShown) process.stderr.write(question);
    return await lines.question(isShown ? question : "", { signal: inputEnd.signal });
  } catch (cause) {
    throw new HoldfastError("cancelled", "Cancelled. Nothing was changed.", { cause });
  } finally {
    lines.close();
    if (!isShown) process.stderr.write("\n");
  }
}
