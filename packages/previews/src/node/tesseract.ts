import type { Separator } from "../core/document-text.ts";
import { runProgram } from "./run-program.ts";

export interface RecognisedWord {
  /** The separator between this word and the previous word. */
  readonly separator: Separator;
  readonly text: string;
  /** How certain tesseract is, from 0 to 100. */
  readonly confidence: number;
}

/** The number of languages is limited, because each additional language slows down every page. */
const languagesMax = 4;
/** The first column of tesseract's TSV output says what a row describes. */
const levels = { paragraph: "3", line: "4", word: "5" } as const;
let languages: readonly string[] | undefined;

/** Returns the installed languages that are used, English first. The list is empty if tesseract is not installed. */
export async function findOcrLanguages(): Promise<readonly string[]> {
  const { output } = await runProgram(["tesseract", "--list-langs"], { timeoutMs: 20_000 });
  // "osd" and "equ" are models for orientation and equations.
  const installed = output.toString().match(/^(?!osd$|equ$)\w+$/gm) ?? [];
  return installed.toSorted((left, right) => Number(right === "eng") - Number(left === "eng")).slice(0, languagesMax);
}

/** Returns the words in a PNG, in reading order, or undefined if tesseract fails or is killed. */
export async function recogniseWords(png: Uint8Array): Promise<readonly RecognisedWord[] | undefined> {
  languages ??= await findOcrLanguages();
  const command = ["tesseract", "stdin", "stdout", "-l", languages.join("+"), "-c", "tessedit_create_tsv=1"];
  const { status, output } = await runProgram(command, { input: png, environment: { OMP_THREAD_LIMIT: "1" } });
  if (status !== 0) return undefined;
  const words: RecognisedWord[] = [];
  let separator: Separator = "paragraph";
  for (const row of output.toString().split("\n")) {
    const { 0: level, 10: confidence, 11: text = "" } = row.split("\t");
    if (level === levels.paragraph) separator = "paragraph";
    if (level === levels.line && separator === "space") separator = "line";
    if (level !== levels.word || text.trim() === "") continue;
    words.push({ separator, text: text.trim(), confidence: Number(confidence) });
    separator = "space";
  }
  return words;
}
