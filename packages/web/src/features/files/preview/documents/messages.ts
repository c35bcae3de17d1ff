/**
 * The messages between the web app and the frame that draws a document. The web app trusts nothing that the frame
 * sends.
 */

/** The formats that the frame can draw. Each has a script of the same name. */
export type Format = "pdf" | "docx" | "xlsx" | "pptx" | "dxf" | "docx-editor";

const problems = ["locked", "unknown", "tooLarge", "tookTooLong", "damaged"] as const;
/** Why a document is not shown. */
export type Problem = (typeof problems)[number];

const editWarnings = ["tracked", "signed", "protected", "altered"] as const;
/** Something that the user should know before editing a document. */
export type EditWarning = (typeof editWarnings)[number];

/** The first message to the frame. It carries the port that is used for all later messages. */
export interface Start {
  readonly script: Blob;
  readonly sizeBytes: number;
  /** The translated screen reader text for a spreadsheet cell, with the placeholders {text}, {row} and {column}. */
  readonly cellTemplate: string;
  /** The user's language tag, such as "de-AT". */
  readonly locale: string;
  readonly labels: EditorLabels;
}

/** The translated labels of the controls that we add to the Word editor. */
export type EditorLabels = Readonly<
  Record<
    "edit" | "print" | "findAndReplace" | "replaceWith" | "replace" | "replaceAll" | "notReplaced" | "paste",
    string
  >
>;

/** A comment or another text that is stored in an Office file, but is not on its pages. */
export interface HiddenItem {
  readonly text: string;
  readonly author?: string;
  /** The text or the cell to which a comment refers. */
  readonly place?: string;
  readonly slide?: number;
}

/** The content of an Office file that its pages do not show. Each list has at most `listLengthMax` items. */
export interface HiddenContent {
  readonly hasTrackedChanges: boolean;
  readonly comments: readonly HiddenItem[];
  readonly hiddenTexts: readonly HiddenItem[];
  readonly speakerNotes: readonly HiddenItem[];
  readonly hiddenSheets: readonly HiddenItem[];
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

/** A point on a page, as fractions of the page's width and height. */
export interface PagePoint {
  readonly x: number;
  readonly y: number;
}

/** The place of a visible page, in pixels from the top left corner of the frame. */
export interface PageBox {
  readonly page: number;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
  readonly isDrawn: boolean;
}

/** The visible pages of a PDF, and the number of clockwise quarter turns by which the user has rotated them. */
export interface PageLayout {
  readonly boxes: readonly PageBox[];
  readonly turnCount: number;
}

/** A page as a PNG image for printing. */
export interface PrintedPage {
  readonly page: number;
  readonly pageCount: number;
  readonly widthPt: number;
  readonly heightPt: number;
  readonly bytes: ArrayBuffer;
}

export type PageMessage =
  | ({ readonly kind: "find" } & Sought)
  | { readonly kind: "findNext"; readonly direction: 1 | -1 }
  | { readonly kind: "bytes"; readonly id: number; readonly bytes: ArrayBuffer }
  | { readonly kind: "password"; readonly password: string }
  | { readonly kind: "theme"; readonly theme: string }
  | { readonly kind: "zoom"; readonly step: ZoomStep }
  | { readonly kind: "goTo"; readonly page: number; readonly point?: PagePoint }
  | { readonly kind: "rotate" }
  | { readonly kind: "reveal"; readonly isRevealed: boolean }
  | { readonly kind: "print"; readonly page: number }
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
  | ({ readonly kind: "layout" } & PageLayout)
  | ({ readonly kind: "clicked"; readonly page: number; readonly isMouse: boolean } & PagePoint)
  | ({ readonly kind: "printed" } & PrintedPage)
  | ({ readonly kind: "hiddenContent" } & HiddenContent)
  | { readonly kind: "editable"; readonly warnings: readonly EditWarning[] }
  | { readonly kind: "content"; readonly bytes: ArrayBuffer; readonly isStale: boolean }
  | { readonly kind: "changed" | "save" | "unsavable" | "unprintable" }
  | { readonly kind: "needsPassword" }
  | { readonly kind: "incomplete" | "simplified" }
  | { readonly kind: "failed"; readonly problem: Problem }
  | { readonly kind: "key"; readonly key: string }
  | { readonly kind: "link"; readonly url: string };

/** The keys that the frame may forward to the web app. None of them can change a file. See also `commandKeyOf`. */
export const passedKeys: readonly string[] = ["Escape", "ArrowLeft", "ArrowRight", "F6", "Find", "Print"];

export const zoomKeys: Readonly<Record<string, ZoomStep>> = { "+": "in", "=": "in", "-": "out", "0": "fit" };

/** Returns "Find" for Ctrl+F and "Print" for Ctrl+P. The key code covers keyboards without Latin letters. */
export function commandKeyOf({
  key,
  code,
  ctrlKey,
  metaKey,
  altKey,
  shiftKey,
}: KeyboardEvent): "Find" | "Print" | undefined {
  if (key === "Find" || key === "Print") return key;
  if (!(ctrlKey || metaKey) || altKey || shiftKey) return undefined;
  const commands: Record<string, "Find" | "Print"> = { KeyF: "Find", KeyP: "Print" };
  return commands[/^[a-z]$/i.test(key) ? `Key${key.toUpperCase()}` : code];
}

type Fields = Readonly<Record<string, unknown>>;

const hasNoFields = () => true;
const validators: Readonly<Record<FrameMessage["kind"], (fields: Fields) => boolean>> = {
  read: ({ id, startByte, endByte }) => isCount(id) && isCount(startByte) && isCount(endByte) && startByte < endByte,
  asset: ({ id, name }) => isCount(id) && typeof name === "string" && /^(\w+\/)?[\w-]+\.\w+$/.test(name),
  shown: ({ page, pageCount, scale }) => isCount(page) && isCount(pageCount) && Number.isFinite(scale),
  found: ({ matchNumber, matchCount, textlessPageCount, isDone }) =>
    [matchNumber, matchCount, textlessPageCount].every(isCount) && typeof isDone === "boolean",
  layout: ({ boxes, turnCount }) => isListOf(boxes, isPageBox) && isCount(turnCount) && turnCount < 4,
  clicked: ({ page, x, y, isMouse }) => isCount(page) && [x, y].every(Number.isFinite) && typeof isMouse === "boolean",
  printed: ({ page, pageCount, widthPt, heightPt, bytes }) =>
    [page, pageCount].every(isCount) && [widthPt, heightPt].every(Number.isFinite) && bytes instanceof ArrayBuffer,
  hiddenContent: ({ hasTrackedChanges, comments, hiddenTexts, speakerNotes, hiddenSheets }) =>
    typeof hasTrackedChanges === "boolean" &&
    [comments, hiddenTexts, speakerNotes, hiddenSheets].every((items) => isListOf(items, isHiddenItem)),
  editable: ({ warnings }) => isListOf(warnings, (warning) => editWarnings.some((known) => known === warning)),
  content: ({ bytes, isStale }) => bytes instanceof ArrayBuffer && typeof isStale === "boolean",
  failed: ({ problem }) => problems.some((known) => known === problem),
  key: ({ key }) => passedKeys.some((known) => known === key),
  link: ({ url }) => typeof url === "string" && /^(https?:\/\/|mailto:|tel:)/i.test(url) && URL.canParse(url),
  changed: hasNoFields,
  save: hasNoFields,
  unsavable: hasNoFields,
  unprintable: hasNoFields,
  needsPassword: hasNoFields,
  incomplete: hasNoFields,
  simplified: hasNoFields,
};

/** Whether a message is one that the frame may send. */
export function isFrameMessage(data: unknown): data is FrameMessage {
  const fields = Object(data) as Fields;
  return Object.entries(validators).some(([kind, isValid]) => kind === fields["kind"] && isValid(fields));
}

/** The web app ignores a message with a longer list. */
export const listLengthMax = 1000;

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= listLengthMax && Array.from(value).every(isItem);
}

function isPageBox(box: unknown): boolean {
  const { page, left, top, width, height, isDrawn } = Object(box) as Fields;
  return isCount(page) && [left, top, width, height].every(Number.isFinite) && typeof isDrawn === "boolean";
}

function isHiddenItem(item: unknown): boolean {
  const { text, author = "", place = "", slide = 0 } = Object(item) as Fields;
  return [text, author, place].every((field) => typeof field === "string") && isCount(slide);
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
