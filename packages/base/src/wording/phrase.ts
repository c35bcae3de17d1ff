import { parseObject } from "../json-object.ts";

/** A message for users that keeps its values apart from its wording, so that it can be translated. */
export interface Phrase {
  /**
   * The English wording, which is also the key in the message catalogue. It can contain `{name}` placeholders and
   * plurals of the form `{count, plural, one {# file} other {# files}}`.
   */
  readonly template: string;
  /** The values of the placeholders. If a value is itself a phrase, it is translated too. */
  readonly values: Readonly<Record<string, string | number | Phrase>>;
}

/** Marks a message for translation. `template` must be a string literal, because a tool extracts it from the source. */
export function phrase(template: string, values: Phrase["values"] = {}): Phrase {
  return { template, values };
}

/** Joins two messages with a space. Each of them is translated separately. */
export function joinSentences(first: Phrase | string, second: Phrase | string): Phrase {
  return { template: "{first} {second}", values: { first, second } };
}

const pluralBranch = String.raw`\{((?:[^{}]|\{\w+\})*)\}`;
const pluralPattern = new RegExp(String.raw`\{(\w+), plural, one ${pluralBranch} other ${pluralBranch}\}`, "g");

/** Returns the English text of a message. */
export function englishOf(message: Phrase | string): string {
  return formatPhrase(message, "en");
}

/** Fills in the values of a phrase without translating it. `locale` formats the number that `#` stands for. */
export function formatPhrase(message: Phrase | string, locale: string): string {
  if (typeof message === "string") return message;
  const { template, values } = message;
  return template
    .replaceAll(pluralPattern, (_plural, name: string, one: string, other: string) => {
      const count = Number(values[name]);
      return (count === 1 ? one : other).replaceAll("#", count.toLocaleString(locale));
    })
    .replaceAll(/\{(\w+)\}/g, (placeholder, name: string) => {
      const value = values[name] ?? placeholder;
      return typeof value === "number" ? String(value) : formatPhrase(value, locale);
    });
}

/** Encodes a phrase for a `phrase_json` field of a protobuf message. Without a phrase, the field is empty. */
export function encodePhrase(message: Phrase | undefined): string {
  return message === undefined ? "" : JSON.stringify(message);
}

/** Decodes a `phrase_json` field. Returns undefined if the field is empty or malformed. */
export function decodePhrase(json: string): Phrase | undefined {
  const parsed = json === "" ? undefined : parseObject(json);
  return isPhrase(parsed) ? parsed : undefined;
}

function isPhrase(value: unknown): value is Phrase {
  if (typeof value !== "object" || value === null || !("template" in value) || !("values" in value)) return false;
  const { template, values } = value;
  if (typeof template !== "string" || typeof values !== "object" || values === null) return false;
  return Object.values(values).every((each) => typeof each === "string" || typeof each === "number" || isPhrase(each));
}
