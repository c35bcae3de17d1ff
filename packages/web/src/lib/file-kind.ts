import { extensionOf, kindOf, type FileKind } from "@holdfast/base";

const words: Readonly<Record<FileKind, string>> = {
  folder: "Folder",
  picture: "Picture",
  video: "Video",
  music: "Audio",
  pdf: "PDF",
  document: "Document",
  sheet: "Spreadsheet",
  slides: "Presentation",
  archive: "Archive",
  text: "Text",
  code: "Code",
  font: "Font",
  other: "File",
};

/** Describes the type of a file or folder, such as "Picture · JPG". */
export function kindName(entry: { readonly kind: "folder" | "file"; readonly name: string }): string {
  const kind = kindOf(entry);
  const extension = extensionOf(entry.name).toUpperCase();
  return kind === "folder" || extension === "" || extension === words[kind]
    ? words[kind]
    : `${words[kind]} · ${extension}`;
}
