/**
 * Shared code for the frames that show Word, Excel and PowerPoint files. All three formats are rendered by
 * @silurus/ooxml.
 */
import { chartEx } from "@silurus/ooxml/chart-ex";
import { math } from "@silurus/ooxml/math";
import { threeD } from "@silurus/ooxml/three-d";
import { tiff } from "@silurus/ooxml/tiff";
import { dataUrlOf } from "../../../../../lib/data-url.ts";
import type { Format, Problem, ZoomStep } from "../messages.ts";
import { reportHiddenContent } from "./hidden-content.ts";
import { reportOmissions } from "./omissions.ts";
import { runScript, scriptUrl, type Finder, type Page } from "./page-connection.ts";
import { withoutTrailingBytes } from "./zip-end.ts";

type LoadOptions = Awaited<ReturnType<typeof loadOptions>> & { readonly password?: string; readonly comments?: true };

/**
 * Reads the whole file and passes it to `load`. If the file is encrypted, this asks for the password and tries again
 * until the password is correct.
 */
export async function loadOffice<Loaded>(
  page: Page,
  format: Format,
  load: (file: ArrayBuffer, options: LoadOptions) => Promise<Loaded>,
): Promise<Loaded> {
  let options: LoadOptions = await loadOptions(page, format);
  for (;;) {
    try {
      const loaded = await load(withoutTrailingBytes(await page.read(0, page.sizeBytes)), options);
      void reportOmissions(page);
      void reportHiddenContent(page);
      return loaded;
    } catch (thrown) {
      // Browsers offer no decryption over plain HTTP, so asking for a password would not help.
      if (!["encrypted", "invalid-password"].includes(codeOf(thrown)) || !isSecureContext) throw thrown;
      // Only the library can read an encrypted file, so it must show the comments itself.
      options = { ...options, password: await page.askPassword(), comments: true };
    }
  }
}

async function loadOptions(page: Page, format: Format) {
  let mathLoaded: Promise<void> | undefined;
  // MathJax is 4 MB, so only documents with equations load it.
  const loadMathJax = () => (mathLoaded ??= scriptUrl(page, "math.js").then(runScript));
  const mathMLToSvg = (mathMl: string) => loadMathJax().then(() => math.mathMLToSvg(mathMl));
  // The library's worker decodes a data URL without a network request.
  const wasmUrl = await dataUrlOf(new Blob([await page.asset(`${format}.wasm`)], { type: "application/wasm" }));
  return { wasmUrl, chartEx, threeD, tiff, math: { loadMathJax, mathMLToSvg } };
}

/**
 * Classifies an error from the library. The result is never "damaged", because the library also rejects some valid
 * files.
 */
export function officeProblemOf(thrown: unknown): Problem {
  const code = codeOf(thrown);
  if (["encrypted", "unsupported-encryption"].includes(code)) return "locked";
  return code.endsWith("-limit") ? "tooLarge" : "unknown";
}

function codeOf(thrown: unknown): string {
  return thrown instanceof Error && "code" in thrown ? String(thrown.code) : "";
}

/** Returns the function that zooms one of the library's viewers. */
export function zoomOf(viewer: { zoomIn(): void; zoomOut(): void }, fit: () => void): (step: ZoomStep) => void {
  return (step) => (step === "fit" ? fit() : step === "in" ? viewer.zoomIn() : viewer.zoomOut());
}

interface Searchable {
  findText(text: string): Promise<readonly unknown[]>;
  findNext(): Promise<{ readonly matchIndex: number } | null>;
  findPrev(): Promise<{ readonly matchIndex: number } | null>;
  clearFind(): void;
}

/** Returns a finder that uses the search of one of the library's viewers. That search ignores case, but not accents. */
export function finderOf(viewer: Searchable, page: Page): Finder {
  let latest = { matchCount: 0 };
  const report = (matchNumber: number, isDone: boolean) =>
    page.send({ kind: "found", matchNumber, matchCount: latest.matchCount, isDone, textlessPageCount: 0 });
  const step = async (direction: 1 | -1) => {
    const search = latest;
    const match = await (direction > 0 ? viewer.findNext() : viewer.findPrev());
    if (search === latest) report(match === null ? 0 : match.matchIndex + 1, true);
  };
  return {
    step: (direction) => void (latest.matchCount > 0 && step(direction)),
    find: async ({ text }) => {
      const search = (latest = { matchCount: 0 });
      if (text.trim() === "") return viewer.clearFind();
      report(0, false);
      search.matchCount = (await viewer.findText(text)).length;
      if (search === latest) await step(1);
    },
  };
}

/** Returns the scrolling element of one of the library's viewers. */
export function scrollerIn(container: HTMLElement): HTMLElement {
  const inner = [...container.querySelectorAll("div")];
  return inner.find((element) => /auto|scroll/.test(element.style.overflow + element.style.overflowY)) ?? container;
}

/** The layout of pages and slides. The bottom padding leaves space for the web app's controls. */
export const pageLayout = {
  gap: 12,
  paddingTop: 4,
  paddingBottom: 64,
  pageShadow: "var(--lift)",
  enableTextSelection: true,
};
