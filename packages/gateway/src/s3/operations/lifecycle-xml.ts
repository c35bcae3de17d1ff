/**
 * Converts lifecycle rules to and from S3's XML. This file checks only the form of a document, and the masters check its
 * values. An unknown element is never ignored, because a rule without one of its conditions would delete too much.
 */
import { dayMs } from "@holdfast/base";
import { LifecycleFilterForm, type LifecycleRule } from "@holdfast/proto/model/v1/lifecycle";
import type { PlainOf } from "@holdfast/proto/plain";
import type { XmlElement } from "../../http/xml-parser.ts";
import { invalidArgument, notImplemented, S3Error } from "../errors.ts";
import { childrenNamed, element, field, malformedXml, textOf, timeField } from "../xml.ts";

type Rule = PlainOf<LifecycleRule>;
type Filter = Pick<Rule, "filterForm" | "prefix" | "tags" | "largerThanBytes" | "smallerThanBytes">;

const conditionNames = ["Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan"];
const transitionNames = ["Transition", "NoncurrentVersionTransition"];
const actionNames = ["Expiration", "NoncurrentVersionExpiration", "AbortIncompleteMultipartUpload"];
/** MinIO's additions, which also delete older versions. */
const minioNames = ["DelMarkerExpiration", "AllVersionsExpiration", "ExpiredObjectAllVersions"];
const countMax = 2 ** 31 - 1;

/** Parses a `LifecycleConfiguration`. A missing ID is empty. Errors: MalformedXML, InvalidArgument, NotImplemented. */
export function rulesOfDocument(root: XmlElement): Rule[] {
  // MinIO adds ExpiryUpdatedAt to the rules that it returns, and tools copy it.
  requireOnly(root, ["Rule", "ExpiryUpdatedAt"]);
  const rules = childrenNamed(root, "Rule").map(ruleOf);
  if (rules.length === 0) throw malformedXml("it needs at least one Rule.");
  return rules;
}

function ruleOf(rule: XmlElement): Rule {
  requireOnly(rule, ["ID", "Status", "Prefix", "Filter", ...actionNames, ...transitionNames]);
  const status = textOf(rule, "Status");
  if (status !== "Enabled" && status !== "Disabled") throw malformedXml("Status must be Enabled or Disabled.");
  refuseTransitions(rule);
  const expiration = onlyChild(rule, "Expiration", ["Days", "Date", "ExpiredObjectDeleteMarker"]);
  const noncurrent = onlyChild(rule, "NoncurrentVersionExpiration", ["NoncurrentDays", "NewerNoncurrentVersions"]);
  const abort = onlyChild(rule, "AbortIncompleteMultipartUpload", ["DaysAfterInitiation"]);
  const keptVersionCount = numberOf(noncurrent, "NewerNoncurrentVersions", countMax);
  // MinIO allows a number of versions without a period. The shortest period deletes the same versions, a little later.
  const defaultNoncurrentDays = keptVersionCount === undefined ? undefined : 1;
  return {
    id: textOf(rule, "ID") ?? "",
    isEnabled: status === "Enabled",
    ...filterOf(rule),
    expirationDays: numberOf(expiration, "Days", countMax),
    expirationDateMs: dateOf(expiration),
    removesDeleteMarkers: booleanOf(expiration, "ExpiredObjectDeleteMarker"),
    noncurrentDays: numberOf(noncurrent, "NoncurrentDays", countMax) ?? defaultNoncurrentDays,
    keptVersionCount,
    abortUploadDays: numberOf(abort, "DaysAfterInitiation", countMax),
  };
}

/** Refuses a rule that has a transition. As on Amazon S3, a malformed date is reported first. */
function refuseTransitions(rule: XmlElement): void {
  const transitions = transitionNames.flatMap((name) => childrenNamed(rule, name));
  for (const transition of transitions) dateOf(transition);
  if (transitions.length === 0) return;
  throw new S3Error(
    "NotImplemented",
    "Lifecycle transitions are not implemented, because S3 objects have only one storage class. Remove the transitions, and send the rules again. Nothing was changed.",
  );
}

function filterOf(rule: XmlElement): Filter {
  const filter = onlyChild(rule, "Filter", [...conditionNames, "And"]);
  const prefix = textOf(rule, "Prefix");
  if (filter === undefined) return { filterForm: LifecycleFilterForm.LEGACY, prefix, tags: [] };
  if (prefix !== undefined) throw malformedXml("a Rule can have a Prefix or a Filter, but not both.");
  if (elementsOf(filter).length > 1) throw malformedXml("a Filter with several conditions must put them in And.");
  const and = onlyChild(filter, "And", conditionNames);
  const conditions = and ?? filter;
  return {
    filterForm: and === undefined ? LifecycleFilterForm.UNSPECIFIED : LifecycleFilterForm.AND,
    prefix: textOf(conditions, "Prefix"),
    tags: childrenNamed(conditions, "Tag").map(tagOf),
    largerThanBytes: numberOf(conditions, "ObjectSizeGreaterThan", Number.MAX_SAFE_INTEGER),
    smallerThanBytes: numberOf(conditions, "ObjectSizeLessThan", Number.MAX_SAFE_INTEGER),
  };
}

function tagOf(tag: XmlElement): Rule["tags"][number] {
  requireOnly(tag, ["Key", "Value"]);
  return { name: textOf(tag, "Key") ?? "", value: textOf(tag, "Value") ?? "" };
}

function elementsOf({ content }: XmlElement): XmlElement[] {
  return content.filter((item) => typeof item !== "string");
}

function requireOnly(parent: XmlElement, names: readonly string[]): void {
  if (parent.content.some((item) => typeof item === "string" && item.trim() !== ""))
    throw malformedXml(`${parent.name} cannot contain text.`);
  for (const child of elementsOf(parent)) {
    if (minioNames.includes(child.name)) throw notImplemented(`MinIO's lifecycle action ${child.name}`);
    if (!names.includes(child.name)) throw malformedXml(`${parent.name} cannot contain ${child.name}.`);
    if (child.name === "Prefix" && elementsOf(child).length > 0) throw malformedXml("Prefix can contain only text.");
  }
}

/** Returns the child with this name, if there is one. It may contain only the elements in `innerNames`. */
function onlyChild(parent: XmlElement, name: string, innerNames: readonly string[]): XmlElement | undefined {
  const [child, second] = childrenNamed(parent, name);
  if (second !== undefined) throw malformedXml(`${name} appears twice.`);
  if (child !== undefined) requireOnly(child, innerNames);
  return child;
}

function numberOf(parent: XmlElement | undefined, name: string, valueMax: number): number | undefined {
  const text = textOf(parent, name)?.trim();
  if (text === undefined) return undefined;
  if (!/^-?\d+$/.test(text)) throw malformedXml(`${name} must be a whole number.`);
  if (text.startsWith("-") || Number(text) > valueMax)
    throw invalidArgument(name, text, `${name} is negative or too large. Nothing was changed.`);
  return Number(text);
}

function booleanOf(parent: XmlElement | undefined, name: string): boolean | undefined {
  const text = textOf(parent, name)?.trim();
  if (text !== undefined && text !== "true" && text !== "false") throw malformedXml(`${name} must be true or false.`);
  return text === undefined ? undefined : text === "true";
}

function dateOf(parent: XmlElement | undefined): number | undefined {
  const text = textOf(parent, "Date")?.trim();
  if (text === undefined) return undefined;
  const dateMs = /^\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-][\d:]+))?$/.test(text) ? Date.parse(text) : NaN;
  if (dateMs >= 0 && dateMs % dayMs === 0) return dateMs;
  throw new S3Error(
    "InvalidArgument",
    "Date must be a day at midnight UTC, such as 2030-01-31T00:00:00Z. Nothing was changed.",
  );
}

/** Formats a rule in the form in which it was sent. */
export function ruleXml(rule: Rule): string {
  const unlessEmpty = (name: string, ...fields: readonly string[]) => fields.join("") && element(name, ...fields);
  return element(
    "Rule",
    field("ID", rule.id),
    filterXml(rule),
    field("Status", rule.isEnabled ? "Enabled" : "Disabled"),
    unlessEmpty(
      "Expiration",
      field("Days", rule.expirationDays),
      rule.expirationDateMs === undefined ? "" : timeField("Date", rule.expirationDateMs),
      field("ExpiredObjectDeleteMarker", rule.removesDeleteMarkers),
    ),
    unlessEmpty(
      "NoncurrentVersionExpiration",
      field("NoncurrentDays", rule.noncurrentDays),
      field("NewerNoncurrentVersions", rule.keptVersionCount),
    ),
    unlessEmpty("AbortIncompleteMultipartUpload", field("DaysAfterInitiation", rule.abortUploadDays)),
  );
}

function filterXml({ filterForm, prefix, tags, largerThanBytes, smallerThanBytes }: Filter): string {
  const conditions = [
    field("Prefix", prefix),
    ...tags.map(({ name, value }) => element("Tag", field("Key", name), field("Value", value))),
    field("ObjectSizeGreaterThan", largerThanBytes),
    field("ObjectSizeLessThan", smallerThanBytes),
  ].filter((xml) => xml !== "");
  if (filterForm === LifecycleFilterForm.LEGACY) return conditions.join("");
  const needsAnd = filterForm === LifecycleFilterForm.AND || conditions.length > 1;
  return element("Filter", ...(needsAnd ? [element("And", ...conditions)] : conditions));
}
