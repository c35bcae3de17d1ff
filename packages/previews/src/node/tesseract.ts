import type { Separator } from "../core/document-text.ts";
import { runProgram } from "./run-program.ts";

export interface RecognisedWord {
  /** What comes before it. */
  readonly separator: Separator;
  readonly text: string;
  /** From 0 to 100. */
  readonly confidence: number;
}

/** Each further language costs time on every page. */
const languagesMax = 4;
let languages: readonly string[] | undefined;

/** The installed languages that are used, English first. None if tesseract is not installed. */
export async function findOcrLanguages(): Promise<readonly string[]> {
  const { output } = await runProgram(["tesseract", "--list-langs"], { timeoutMs: 20_000 });
  // "osd" and "equ" are models for orientation and equations.
  const installed = output.toString().match(/^(?!osd$|equ$)\w+$/gm) ?? [];
  return installed.toSorted((left, right) => Number(right === "eng") - Number(left === "eng")).slice(0, languagesMax);
}

/** The words in a PNG, in reading order. Undefined if tesseract fails or is killed. */
export async function recogniseWords(png: Uint8Array): Promise<readonly RecognisedWord[] | undefined> {
  languages ??= await findOcrLanguages();
  const command = ["tesseract", "stdin", "stdout", "-l", languages.join("+"), "-c", "tessedit_create_tsv=1"];
  const { status, output } = await runProgram(command, { input: png, environment: { OMP_THREAD_LIMIT: "1" } });
  if (status !== 0) return undefined;
  const words: RecognisedWord[] = [];
  let separator: Separator = "paragraph";
  for (const row of output.toString().split("\n")) {
    // The levels 3, 4 and 5 are a paragraph, a line and a word.
    const { 0: level, 10: confidence, 11: text = "" } = row.split("\t");
    if (level === "3") separator = "paragraph";
    if (level === "4" && separator === "space") separator = "line";
    if (level !== "5" || text.trim() === "") continue;
    words.push({ separator, text: text.trim(), confidence: Number(confidence) });
    separator = "space";
  }
  return words;
}
