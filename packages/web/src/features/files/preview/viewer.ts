import { extensionOf, isConvertedFormat, isExtractable, kindOf } from "@holdfast/base";
import type { Format } from "./documents/messages.ts";

/** The kinds of viewer. `converted` is for image formats that browsers do not support, and shows a large thumbnail. */
export type Viewer =
  | "picture"
  | "converted"
  | "video"
  | "audio"
  | "pdf"
  | "document"
  | "drawing"
  | "zip"
  | "text"
  | "markdown"
  | "table"
  | "font"
  | "none";

const shownByBrowsers = new Set("jpg jpeg png apng gif webp avif svg bmp ico jxl".split(" "));
/** Additional document formats that the gateway can read. */
const otherDocuments = new Set("eml msg mht mhtml ott ots otp fodt fods fodp xlt".split(" "));

/** Chooses the viewer for a file by its name. */
export function viewerOf(entry: { readonly kind: "folder" | "file"; readonly name: string }): Viewer {
  const extension = extensionOf(entry.name);
  if (entry.kind === "file" && isConvertedFormat(entry.name)) return "document";
  switch (kindOf(entry)) {
    case "picture":
      return shownByBrowsers.has(extension) ? "picture" : "converted";
    case "video":
      return "video";
    case "music":
      return "audio";
    case "pdf":
      return "pdf";
    case "document":
    case "slides":
      return "document";
    case "text":
      return extension === "md" || extension === "markdown" ? "markdown" : "text";
    case "code":
      return "text";
    case "sheet":
      return extension === "csv" || extension === "tsv" ? "table" : "document";
    case "drawing":
      return "drawing";
    case "font":
      return "font";
    case "archive":
      return isExtractable(entry.name) || extension === "jar" ? "zip" : "none";
    default:
      // The text viewer decides from the content whether a file such as "LICENSE" is text.
      return drawnFormatOf(entry.name) !== undefined || otherDocuments.has(extension) ? "document" : "text";
  }
}

/** Returns the format in which the browser can draw a document, including templates and files with macros. */
export function drawnFormatOf(name: string): Format | undefined {
  const extension = extensionOf(name);
  if (/^do[ct][xm]$/.test(extension)) return "docx";
  if (/^xl[st][xm]$/.test(extension)) return "xlsx";
  if (/^(ppt|pps|pot)[xm]$/.test(extension)) return "pptx";
  return extension === "pdf" ? "pdf" : undefined;
}

/**
 * Whether a file is shown only as text. This applies to e-books and e-mails, which cannot be converted to pages.
 * Requesting a conversion anyway would make the user wait needlessly behind other users' conversions.
 */
export function hasOnlyText(name: string): boolean {
  return ["epub", "eml", "msg", "mht", "mhtml"].includes(extensionOf(name));
}

/** Whether only the gateway can read a file, so that its preview is not available offline. */
export function needsGateway(entry: Parameters<typeof viewerOf>[0]): boolean {
  const viewer = viewerOf(entry);
  return viewer === "converted" || viewer === "zip" || (viewer === "document" && !drawnFormatOf(entry.name));
}

/** Whether the preview has a dark background. */
export function isMedia(viewer: Viewer): boolean {
  return viewer === "picture" || viewer === "converted" || viewer === "video" || viewer === "audio";
}
