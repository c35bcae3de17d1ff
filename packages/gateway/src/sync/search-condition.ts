/**
 * Parses the `where` element of a SEARCH request. The result has two parts: a query that the leading master runs to
 * find candidates, and an exact filter that the gateway applies to them. Source: RFC 5323 section 5.
 */
import { decodeFileTime, secondMs, type FileKind } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { NewestQuery } from "../fs/search-newest.ts";
import { malformed, type XmlElement } from "../http/xml-parser.ts";
import { isFolder } from "../webdav/properties.ts";
import { childOf, childrenOf, textOf } from "../webdav/xml.ts";
import { appContentTypeOf } from "./properties.ts";

/**
 * The query that the leading master runs to find candidates. It returns every entry that matches the search, but may
 * return other entries too.
 */
export interface Narrowing extends Omit<NewestQuery, "belowFolderId"> {
  readonly entryId?: bigint | undefined;
  readonly isStarred?: true | undefined;
}

export interface SearchCondition {
  readonly accepts: (candidate: Candidate) => boolean;
  readonly narrowing: Narrowing;
}

export interface Candidate {
  readonly entry: Entry;
  readonly isStarred: boolean;
}

type Value = string | number;

/** A property that clients can search and sort by. */
interface Field {
  readonly of: (candidate: Candidate) => Value;
  /** Returns NaN if the literal does not have the field's type. */
  readonly parse: (literal: string) => Value;
}

const operatorsMax = 100;
const literalLengthMax = 255;

const textField = (read: (entry: Entry) => string): Field => ({
  of: ({ entry }) => read(entry).toLowerCase(),
  parse: (literal) => literal.normalize("NFC").toLowerCase(),
});
const numberField = (read: (entry: Entry) => bigint): Field => ({
  of: ({ entry }) => Number(read(entry)),
  parse: (literal) => (/^\s*\d{1,15}\s*$/.test(literal) ? Number(literal) : Number.NaN),
});
/**
 * Dates are compared in seconds since 1970. The Android app sends dates in this form, and other clients use ISO 8601.
 */
const dateField = (read: (entry: Entry) => bigint): Field => ({
  of: ({ entry }) => Math.floor(decodeFileTime(read(entry)) / secondMs),
  parse: (literal) => Math.floor(/^\s*-?[\d.]+\s*$/.test(literal) ? Number(literal) : Date.parse(literal) / secondMs),
});

const name = textField((entry) => entry.name);
const type = textField(appContentTypeOf);
const size = numberField((entry) => entry.sizeBytes + entry.treeBytes);
/** The entry's id. Some clients send the value of `oc:id` instead, which is the same number followed by a suffix. */
const fileId: Field = {
  of: ({ entry }) => Number(entry.entryId),
  parse: (literal) => Number(/^\s*(\d{1,15})(?:oc\w*)?\s*$/.exec(literal)?.[1]),
};
const favourite: Field = {
  of: ({ isStarred }) => Number(isStarred),
  parse: (literal) => Number(/^\s*(1|yes|true)\s*$/i.test(literal)),
};
/** The modification time. The leader returns entries sorted by this field. */
export const modified = dateField((entry) => entry.modifiedAtMs);

/** The fields by name. The namespace is ignored, because the Android app sends the wrong namespace for some fields. */
const fields = new Map<string, Field>([
  ["displayname", name],
  ["getcontenttype", type],
  ["getcontentlength", size],
  ["size", size],
  ["fileid", fileId],
  ["favorite", favourite],
  ["getlastmodified", modified],
  // The time at which a photo was taken. Phones send this as the modification time when they upload the photo.
  ["metadata-photos-original_date_time", modified],
  ["creationdate", dateField((entry) => entry.birthAtMs ?? entry.createdAtMs)],
  ["creation_time", dateField((entry) => entry.birthAtMs ?? entry.createdAtMs)],
  ["upload_time", dateField((entry) => entry.arrivedAtMs)],
]);

/** Returns the field that an element's `prop` child names. Errors: invalidArgument. */
export function fieldIn(element: XmlElement): Field {
  const [property] = childrenOf(childOf(element, "prop"));
  const field = fields.get(property?.name ?? "");
  if (field === undefined) throw malformed(`a search can use only these properties: ${[...fields.keys()].join(", ")}.`);
  return field;
}

/** Parses a `where` element. If the element is missing, every entry matches. Errors: invalidArgument. */
export function parseWhere(where: XmlElement | undefined): SearchCondition {
  let operatorCount = 0;
  const parse = (element: XmlElement): SearchCondition => {
    operatorCount += 1;
    if (operatorCount > operatorsMax) throw malformed(`a search can have at most ${operatorsMax} operators.`);
    if (element.name === "is-collection")
      return { accepts: ({ entry }) => isFolder(entry), narrowing: { kinds: ["folder"] } };
    if (!["and", "or", "not"].includes(element.name)) return comparisonOf(element);
    const parts = childrenOf(element).map(parse);
    if (element.name === "or") return anyOf(parts);
    const all = allOf(parts);
    return element.name === "and" ? all : { accepts: (candidate) => !all.accepts(candidate), narrowing: {} };
  };
  return allOf(childrenOf(where).map(parse));
}

function allOf(parts: readonly SearchCondition[]): SearchCondition {
  const narrowings = parts.map(({ narrowing }) => narrowing);
  return {
    accepts: (candidate) => parts.every(({ accepts }) => accepts(candidate)),
    narrowing: {
      ...narrowings.reduce((all, next) => ({ ...all, ...next }), {}),
      modifiedFromMs: Math.max(...narrowings.map(({ modifiedFromMs = -Infinity }) => modifiedFromMs)),
      modifiedBeforeMs: Math.min(...narrowings.map(({ modifiedBeforeMs = Infinity }) => modifiedBeforeMs)),
    },
  };
}

function anyOf(parts: readonly SearchCondition[]): SearchCondition {
  const [first, second] = parts;
  if (first !== undefined && second === undefined) return first;
  const kinds = parts.map(({ narrowing }) => narrowing.kinds);
  return {
    accepts: (candidate) => parts.some(({ accepts }) => accepts(candidate)),
    narrowing: kinds.every((some) => some !== undefined) ? { kinds: kinds.flat() } : {},
  };
}

const comparisons = new Map<string, (value: Value, literal: Value) => boolean>([
  ["eq", (value, literal) => value === literal],
  ["lt", (value, literal) => value < literal],
  ["lte", (value, literal) => value <= literal],
  ["gt", (value, literal) => value > literal],
  ["gte", (value, literal) => value >= literal],
  ["like", (value, literal) => isLike(String(value), String(literal))],
]);

function comparisonOf(element: XmlElement): SearchCondition {
  const compare = comparisons.get(element.name);
  if (compare === undefined) throw malformed(`the search operator "${element.name}" is not supported.`);
  const field = fieldIn(element);
  const text = textOf(childOf(element, "literal") ?? childOf(element, "typed-literal"));
  const literal = text.length > literalLengthMax ? Number.NaN : field.parse(text);
  if (Number.isNaN(literal)) throw malformed(`"${text.slice(0, 40)}" is not a valid value for this property.`);
  return {
    accepts: (candidate) => compare(field.of(candidate), literal),
    narrowing: narrowingOf(element.name, field, literal),
  };
}

const kindByType: readonly (readonly [prefix: string, kind: FileKind])[] = [
  ["image/", "picture"],
  ["video/", "video"],
  ["audio/", "music"],
  ["application/pdf", "pdf"],
  ["httpd/unix-directory", "folder"],
];

function narrowingOf(operator: string, field: Field, literal: Value): Narrowing {
  if (field === modified && operator !== "like") {
    const startMs = Number(literal) * secondMs;
    const endMs = startMs + secondMs;
    return {
      ...(operator.startsWith("lt") ? {} : { modifiedFromMs: operator === "gt" ? endMs : startMs }),
      ...(operator.startsWith("gt") ? {} : { modifiedBeforeMs: operator === "lt" ? startMs : endMs }),
    };
  }
  if (operator !== "eq" && operator !== "like") return {};
  if (field === fileId) return { entryId: BigInt(literal) };
  if (field === favourite) return literal === 1 ? { isStarred: true } : {};
  const kind = field === type ? kindByType.find(([prefix]) => String(literal).startsWith(prefix))?.[1] : undefined;
  if (kind !== undefined) return { kinds: [kind] };
  if (field !== name) return {};
  // Replace the wildcards of LIKE with spaces, so that the leader searches for the words between them. Also replace the
  // characters that have a special meaning in the leader's search.
  const text = String(literal).replaceAll(/[%_\\*?"“”„«»]/g, " ");
  return { text: text.trim() };
}

/**
 * Whether a text matches a LIKE pattern. In the pattern, `%` matches any text, `_` matches one character, and `\`
 * escapes the next character. The function backtracks only to the most recent `%`, so it never takes exponential time.
 */
function isLike(text: string, pattern: string): boolean {
  const symbols = Array.from(text);
  const wanted = pattern.match(/\\?[^]/gu) ?? [];
  let position = 0;
  let afterPercent: { readonly position: number; at: number } | undefined;
  for (let at = 0; at < symbols.length;) {
    const next = wanted[position];
    if (next === "%") {
      position += 1;
      afterPercent = { position, at };
    } else if (next === "_" || next?.replace(/^\\(?=[^])/, "") === symbols[at]) {
      position += 1;
      at += 1;
    } else if (afterPercent === undefined) return false;
    else {
      // Let the last `%` match one more character.
      afterPercent.at += 1;
      ({ position, at } = afterPercent);
    }
  }
  return wanted.slice(position).every((symbol) => symbol === "%");
}
