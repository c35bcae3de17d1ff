/** Type declarations for word-extractor. Source: README.md of word-extractor 1.0. */
declare module "word-extractor" {
  type Part = "getBody" | "getTextboxes" | "getHeaders" | "getFootnotes" | "getEndnotes" | "getAnnotations";

  export default class WordExtractor {
    /** `filterUnicode`, the default, turns quotation marks and dashes into ASCII. */
    extract(bytes: Buffer): Promise<Record<Part, (options: { readonly filterUnicode: boolean }) => string>>;
  }
}
