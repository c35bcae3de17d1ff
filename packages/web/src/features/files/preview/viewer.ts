import { extensionOf, kindOf } from "@holdfast/base";

/** `converted`: a picture format that browsers do not support; the server's large thumbnail is shown. */
export type Viewer =
  | "picture"
  | "converted"
  | "video"
  | "audio"
  | "pdf"
  | "document"
  | "text"
  | "markdown"
  | "table"
  | "font"
  | "none";

const shownByBrowsers = new Set("jpg jpeg png apng gif webp avif svg bmp ico jxl".split(" "));

export function viewerOf(entry: { readonly kind: "folder" | "file"; readonly name: string }): Viewer {
  const extension = extensionOf(entry.name);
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
    case "font":
      return "font";
    default:
      return "none";
  }
}

/** Whether the preview has a dark background. */
export function isMedia(viewer: Viewer): boolean {
  return viewer === "picture" || viewer === "converted" || viewer === "video" || viewer === "audio";
}

/** Explains why there is no preview for a file. */
export function whyNotShown(entry: { readonly kind: "folder" | "file"; readonly name: string }): string {
  switch (kindOf(entry)) {
    case "archive":
      return "This is an archive: other files packed into one. It has to be unpacked first.";
    default:
      return "Browsers have nothing that shows files of this kind.";
  }
}
