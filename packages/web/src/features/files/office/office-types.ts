import { extensionOf } from "@holdfast/base";

const editedExtensions = new Set("doc docm docx odg odp ods odt ppt pptm pptx rtf xls xlsm xlsx".split(" "));

/** Whether the gateway has an office server. It says so in the page's HTML. */
export function hasOfficeServer(): boolean {
  return document.querySelector("meta[name=office-server]") !== null;
}

/** Whether a file is edited on the office server. */
export function opensInOffice(name: string): boolean {
  return editedExtensions.has(extensionOf(name)) && hasOfficeServer();
}
