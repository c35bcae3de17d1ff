import { ruleByField } from "./field-rules.ts";
import type { Vocabulary } from "./vocabulary.ts";

export interface RedactorOptions {
  readonly vocabulary: Vocabulary;
  /** Words that reveal nothing, such as error codes and the names and addresses of machines. */
  readonly knownWords: ReadonlySet<string>;
  /** Values that the program defines, such as "tookTooLong". They are accepted only in `constant` fields. */
  readonly constants: ReadonlySet<string>;
  /** Returns a short code that is the same for equal values, and from which the value cannot be recovered. */
  readonly codeOf: (value: string) => string;
}

const omitted = "[omitted]";
const textLengthMax = 4000;
/** Words that connect the parts of a message. They are kept only if everything around them is known. */
const connectingWords = new Set(
  `a an and are as at by for from has have in is it not of on or to was with ms s h min d B kB MB GB TB KiB MiB GiB TiB
  master masters node nodes gateway replica replicas chunk chunks file files term entry Node Master system`.split(
    /\s+/,
  ),
);
const roleName = /^(?:master|node|gateway)-\d{1,3}$/;
const shortNumber = /^\d{1,5}(?:\.\d{1,2})?$/;
const timeOrVersion = /^(?:\d{4}-\d\d-\d\dT[\d:.]+Z|\d+\.\d+\.\d+(?:\+[0-9a-f]+)?)$/;
const emailAddress = /([^\s"'<>(),;:=]+@[\w-]+(?:\.[\w-]+)*)/;
const stackFrame =
  /^\s+at (?:((?:async |new )?[\w$.#<>]+) \()?.*?((?:packages|bundles)\/(?:[\w-]+\/)*[\w-]+\.(?:ts|mjs)|node:[\w/]+)(:\d+:\d+)\)?$/;

/**
 * Removes secrets and personal data from diagnostics. It does not search for what is private. Instead, it keeps only
 * what is known to be harmless, and replaces everything else.
 */
export class Redactor {
  readonly #options: RedactorOptions;

  constructor(options: RedactorOptions) {
    this.#options = options;
  }

  /** Redacts JSON data. Numbers and booleans are kept, and text is treated according to the name of its field. */
  value(value: unknown, field = ""): unknown {
    if (typeof value === "string") return this.field(field, value);
    if (Array.isArray(value)) return value.map((item) => this.value(item, field));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(namedFields(value).map(([name, inner]) => [name, this.value(inner, name)]));
  }

  /**
   * Redacts the fields of a log line. It is stricter than `value`, because any code can log a field under a listed name:
   * a keyword must appear in the source code, and nested data is omitted.
   */
  logFields(fields: Readonly<Record<string, unknown>>): unknown {
    const isConstant = (word: string): boolean => this.#options.constants.has(word) || shortNumber.test(word);
    const redact = (name: string, value: unknown): unknown => {
      if (typeof value === "object" && value !== null) return omitted;
      if (typeof value !== "string" || ruleByField.get(name) !== "keyword") return this.value(value, name);
      return timeOrVersion.test(value) || value.split(/[:,]/).every(isConstant) ? value : this.text(value);
    };
    return Object.fromEntries(namedFields(fields).map(([name, value]) => [name, redact(name, value)]));
  }

  /** Redacts the text in a field; see `FieldRule`. */
  field(name: string, text: string): string {
    if (["", "auto", "yes", "no", "off"].includes(text)) return text;
    switch (ruleByField.get(name)) {
      case "keyword":
        return /^[\w.:,+-]{1,120}$/.test(text) ? text : this.text(text);
      case "route":
        return /^[\w ./-]{1,120}$/.test(text) ? text : this.text(text);
      case "id":
        return /^(?:\d{1,20}|[0-9a-f]{8,32})$/.test(text) ? text : this.text(text);
      case "text":
        return this.text(text);
      case "constant":
        return this.#options.constants.has(text) ? text : this.text(text);
      case "stack":
        return text
          .split("\n", 60)
          .map((line) => this.stackLine(line))
          .join("\n");
      case "url":
        return this.#url(text);
      case "pseudonym":
        return this.#pseudonym(text);
      case undefined:
        return omitted;
    }
  }

  /** Keeps the known phrases in a message, and replaces each unknown part between them with a pseudonym. */
  text(whole: string): string {
    const text = whole.slice(0, textLengthMax);
    let result = "";
    let gapStart = 0;
    for (let position = 0; position < text.length;) {
      const phrase = this.#options.vocabulary.phraseAt(text, position);
      if (phrase === undefined) {
        position++;
        continue;
      }
      result += this.#gap(text.slice(gapStart, position), result) + phrase;
      gapStart = position += phrase.length;
    }
    return result + this.#gap(text.slice(gapStart), result);
  }

  /** Reduces a frame to its function and its place in the program, and treats any other line as a message. */
  stackLine(line: string): string {
    const [, caller = "", file, place = ""] = stackFrame.exec(line.slice(0, 500)) ?? [];
    return file === undefined ? this.text(line) : `    at ${caller} (${file}${place})`;
  }

  /** Redacts the text between two phrases. `before` is the result up to that point. */
  #gap(gap: string, before: string): string {
    const isQuoted = /["'“]$/.test(before) && !/^\W/.test(gap);
    const parts = gap.split(emailAddress);
    return parts.map((part, index) => (index % 2 === 1 ? this.#pseudonym(part) : this.#words(part, isQuoted))).join("");
  }

  #words(text: string, isQuoted: boolean): string {
    const [, start = "", core = "", end = ""] = /^([\s"'(),.:;]*)(.*?)([\s"'(),.:;]*)$/s.exec(text) ?? [];
    const words = core.split(/[.:]*(?:[\s(),;=%]+|$)/).filter((word) => word !== "");
    const mayBeName = isQuoted || /["']/.test(start);
    const isHarmless = (word: string): boolean => !mayBeName && (connectingWords.has(word) || shortNumber.test(word));
    if (words.every((word) => this.#isKnown(word) || isHarmless(word))) return text;
    // A system error code is the most useful part of a library's message.
    const codes = words.filter((word) => /^E[A-Z_]+$|Error$/.test(word) && this.#isKnown(word));
    return `${start}${[...codes, this.#pseudonym(core)].join(" ")}${end}`;
  }

  #isKnown(word: string): boolean {
    const { knownWords } = this.#options;
    return knownWords.has(word) || knownWords.has(word.replace(/:\d{1,5}$/, "")) || roleName.test(word);
  }

  #url(text: string): string {
    const url = URL.parse(text);
    if (url === null || !["http:", "https:"].includes(url.protocol)) return omitted;
    const host = this.#isKnown(url.hostname) ? url.hostname : this.#pseudonym(url.hostname);
    return `${url.protocol}//${host}${url.port === "" ? "" : `:${url.port}`}`;
  }

  #pseudonym(value: string): string {
    const { codeOf } = this.#options;
    return emailAddress.exec(value)?.[0] === value
      ? `[user-${codeOf(value.toLowerCase())}]`
      : `[text-${codeOf(value)}]`;
  }
}

/** Returns the fields whose names look like identifiers. */
function namedFields(fields: object): [string, unknown][] {
  return Object.entries(fields).filter(([name]) => /^[a-z]\w{0,63}$/i.test(name));
}
