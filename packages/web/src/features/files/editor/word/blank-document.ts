import { locale } from "../../../../lib/i18n.ts";
import { fetchAsset } from "../../preview/documents/frame-connection.ts";

/** The regions that use US Letter instead of A4. Source: the `paperSize` data of the Unicode CLDR. */
const letterRegions = /-(BZ|CA|CL|CO|CR|GT|MX|NI|PA|PH|PR|SV|US|VE)$/i;

/** Returns an empty Office file. A Word document has the paper size of the user's region. Errors: unavailable. */
export function fetchBlankDocument(extension: "docx" | "xlsx" | "pptx"): Promise<Blob> {
  if (extension !== "docx") return fetchAsset(`blank.${extension}`, null);
  return fetchAsset(letterRegions.test(locale) ? "blank-letter.docx" : "blank-a4.docx", null);
}
