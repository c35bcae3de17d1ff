/**
 * The messages between the web app and the frame that draws a document. The web app trusts nothing that the frame
 * sends.
 */

/** The formats that the frame can draw. Each has a script of the same name. */
export type Format = "pdf" | "docx" | "xlsx" | "pptx";

const problems = ["locked", "unknown", "tooLarge", "tookTooLong", "damaged"] as const;
/** Why a document is not shown. */
export type Problem = (typeof problems)[number];

/** The first message to the frame. It carries the port that is used for all later messages. */
export interface Start {
  readonly script: Blob;
  readonly sizeBytes: number;
  /** The translated screen reader text for a spreadsheet cell, with the placeholders {text}, {row} and {column}. */
  readonly cellTemplate: string;
}

export type ZoomStep = "in" | "out" | "fit";

/** The text to find in a document. An empty text ends the search. */
export interface Sought {
  readonly text: string;
  /** The text together with the words around it. If it is set, the search opens at that match instead of the first. */
  readonly context?: string;
}

/** The state of a search. Matches are numbered from 1, and `matchNumber` is 0 while none is selected. */
export interface Found {
  readonly matchNumber: number;
  readonly matchCount: number;
  /** Whether the whole document has been searched. */
  readonly isDone: boolean;
  /** The number of pages without text, such as scans. */
  readonly textlessPageCount: number;
}

export type PageMessage =
  | ({ readonly kind: "find" } & Sought)
  | { readonly kind: "findNext"; readonly direction: 1 | -1 }
  | { readonly kind: "bytes"; readonly id: number; readonly bytes: ArrayBuffer }
  | { readonly kind: "password"; readonly password: string }
  | { readonly kind: "theme"; readonly theme: string }
  | { readonly kind: "zoom"; readonly step: ZoomStep }
  | { readonly kind: "goTo"; readonly page: number }
  | { readonly kind: "scroll"; readonly key: string };

/**
 * The visible page and the zoom. Pages are numbered from 1, and a workbook has no pages. Scale 1 is the printed size.
 */
export interface Position {
  readonly page: number;
  readonly pageCount: number;
  readonly scale: number;
}

export type FrameMessage =
  | { readonly kind: "read"; readonly id: number; readonly startByte: number; readonly endByte: number }
  | { readonly kind: "asset"; readonly id: number; readonly name: string }
  | ({ readonly kind: "shown" } & Position)
  | ({ readonly kind: "found" } & Found)
  | { readonly kind: "needsPassword" }
  | { readonly kind: "incomplete" | "simplified" }
  | { readonly kind: "failed"; readonly problem: Problem }
  | { readonly kind: "key"; readonly key: string }
  | { readonly kind: "link"; readonly url: string };

/** The keys that the frame may forward to the web app. None of them can change a file. Ctrl+F is sent as "Find". */
export const passedKeys: readonly string[] = ["Escape", "ArrowLeft", "ArrowRight", "Find"];

export const zoomKeys: Readonly<Record<string, ZoomStep>> = { "+": "in", "=": "in", "-": "out", "0": "fit" };

/** Whether a key press asks to search the document. The key code covers keyboards without Latin letters. */
export function isFindKey({ key, code, ctrlKey, metaKey, altKey, shiftKey }: KeyboardEvent): boolean {
  const isF = /^[a-z]$/i.test(key) ? key.toLowerCase() === "f" : code === "KeyF";
  return key === "Find" || (isF && (ctrlKey || metaKey) && !altKey && !shiftKey);
}

/** Whether a message is one that the frame may send. */
export function isFrameMessage(data: unknown): data is FrameMessage {
  const fields = Object(data) as Record<string, unknown>;
  const { kind, id, startByte, endByte, name, page, pageCount, scale, problem, key, url } = fields;
  switch (kind) {
    case "read":
      return isCount(id) && isCount(startByte) && isCount(endByte) && startByte < endByte;
    case "asset":
      return isCount(id) && typeof name === "string" && /^(\w+\/)?[\w-]+\.\w+$/.test(name);
    case "shown":
      return isCount(page) && isCount(pageCount) && Number.isFinite(scale);
    case "found":
      return (
        ["matchNumber", "matchCount", "textlessPageCount"].every((count) => isCount(fields[count])) &&
        typeof fields["isDone"] === "boolean"
      );
    case "failed":
      return problems.some((known) => known === problem);
    case "key":
      return passedKeys.some((known) => known === key);
    case "link":
      return typeof url === "string" && /^(https?:\/\/|mailto:|tel:)/i.test(url) && URL.canParse(url);
    default:
      return kind === "needsPassword" || kind === "incomplete" || kind === "simplified";
  }
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
