/** Serves PROPPATCH. If any requested change is invalid, no change is made. Source: RFC 4918 section 9.2. */
import { encodeFileTime, HoldfastError, isFileTime, isHoldfastError } from "@holdfast/base";
import { checkPermission } from "../auth/policy.ts";
import type { Attributes } from "../fs/file-system.ts";
import { malformed, type XmlElement } from "../http/xml-parser.ts";
import { checkConditions, etagAsSeen } from "./conditions.ts";
import { storedValueOf } from "./dead-properties.ts";
import type { DavRequest, Place, WritableProperty } from "./dialect.ts";
import { sendMultistatus, statusXml, tagsOf, windowsNamespace } from "./multistatus.ts";
import { livePropertiesOf, resourceAt } from "./properties.ts";
import { childOf, childrenOf, isNamed, readXml, textOf } from "./xml.ts";

/** Defines a writable property for a time. Its value can be a number of seconds since 1970, or a formatted date. */
function timeProperty(name: string, attribute: "modifiedAtMs" | "birthAtMs"): WritableProperty {
  return {
    name,
    parse(text = "") {
      const atMs = /^-?[0-9]+(\.[0-9]+)?$/.test(text) ? Math.floor(Number(text) * 1000) : Date.parse(text);
      return isFileTime(atMs) ? { [attribute]: BigInt(encodeFileTime(atMs)) } : undefined;
    },
  };
}

const times = [
  timeProperty("d:lastmodified", "modifiedAtMs"),
  timeProperty("d:creationdate", "birthAtMs"),
  timeProperty("w:Win32LastModifiedTime", "modifiedAtMs"),
  timeProperty("w:Win32CreationTime", "birthAtMs"),
];

const failedDependency = 424;

type Effect = NonNullable<ReturnType<WritableProperty["parse"]>>;

/**
 * A requested change to one property. It holds either the effect to apply or the HTTP status with which the change is
 * refused.
 */
type Change = { readonly head: string } & ({ readonly effect: Effect } | { readonly status: 403 | 409 });

/** Sets and removes properties. */
export async function proppatch(request: DavRequest, place: Place): Promise<void> {
  const instructions = instructionsIn(await readXml(request.exchange));
  const changes = instructions.map(changeReaderFor(request));
  const { href } = resourceAt(place, await request.files.stat({ path: place.path }));
  const ifEtag = etagAsSeen(await checkConditions(request, place), place);
  const effects = changes.flatMap((change) => ("effect" in change ? [change.effect] : []));
  const isOfWindows = instructions.every(({ element }) => element.namespace === windowsNamespace);
  const statusOfFailure = (thrown: unknown): number => {
    if (isHoldfastError(thrown, "quotaExceeded")) return 507;
    // Windows cannot open a file unless its PROPPATCH request gets status 207. The refusal is therefore reported as a
    // 403 inside the multistatus response.
    if (isOfWindows && isHoldfastError(thrown, "denied", "locked")) return 403;
    throw thrown;
  };
  const isAllValid = effects.length === changes.length;
  const status = isAllValid
    ? await apply(request, place, effects, ifEtag).then(() => 200, statusOfFailure)
    : failedDependency;
  const propstats = propstatsXml(changes, status);
  await sendMultistatus(request, [[`<d:response><d:href>${href}</d:href>${propstats}</d:response>\n`]]);
}

/** Formats a `propstat` element for each status. `validStatus` is the status of the changes that were valid. */
function propstatsXml(changes: readonly Change[], validStatus: number): string {
  const statuses = new Map<string, number>(changes.map(({ head }) => [head, validStatus]));
  for (const change of changes) if ("status" in change) statuses.set(change.head, change.status);
  const parts = [...Map.groupBy(statuses, ([, status]) => status)].map(([status, group]) => {
    const names = group.map(([head]) => `<${head}/>`).join("");
    const isProtected = status === 403 && validStatus === failedDependency;
    const error = isProtected ? "<d:error><d:cannot-modify-protected-property/></d:error>" : "";
    return `<d:propstat><d:prop>${names}</d:prop>${statusXml(status)}${error}</d:propstat>`;
  });
  return parts.join("");
}

interface Instruction {
  readonly element: XmlElement;
  readonly isRemoval: boolean;
}

function instructionsIn(body: XmlElement | undefined): Instruction[] {
  const instructions = childrenOf(body)
    .filter((step) => isNamed(step, "set") || isNamed(step, "remove"))
    .flatMap((step) =>
      childrenOf(childOf(step, "prop")).map((element) => ({ element, isRemoval: step.name === "remove" })),
    );
  if (body !== undefined && isNamed(body, "propertyupdate") && instructions.length > 0) return instructions;
  throw malformed("it is not a DAV:propertyupdate that sets or removes a property.");
}

function changeReaderFor({ dialect }: DavRequest): (instruction: Instruction) => Change {
  const writable = new Map(
    [...times, ...(dialect.writableProperties ?? [])].map((property) => [property.name, property]),
  );
  const live = new Set(livePropertiesOf(dialect).map(({ name }) => name));
  return ({ element, isRemoval }) => {
    const { head } = tagsOf(element, dialect.namespaces);
    const property = writable.get(head);
    if (property !== undefined) {
      const effect = property.parse(isRemoval ? undefined : textOf(element).trim());
      return effect === undefined ? { head, status: isRemoval ? 403 : 409 } : { head, effect };
    }
    if (live.has(head)) return { head, status: 403 };
    const { namespace, name } = element;
    const value = isRemoval ? undefined : storedValueOf(element);
    return { head, effect: { properties: [{ namespace, name, value }] } };
  };
}

/**
 * Checks that the caller may write, and applies the effects. Throws `denied`, and passes on errors from the effects.
 */
async function apply(request: DavRequest, { path }: Place, effects: readonly Effect[], ifEtag?: string): Promise<void> {
  const problem = checkPermission("write", request.caller, request.nowMs);
  if (problem !== undefined) throw new HoldfastError(problem.kind, problem.message);
  const stated = effects.filter((effect) => typeof effect !== "function");
  const properties = stated.flatMap((effect) => effect.properties ?? []);
  const attributes = Object.assign({}, ...stated, { properties }) as Attributes;
  if (stated.length > 0) await request.files.setAttributes({ path }, attributes, { ifEtag });
  for (const effect of effects) if (typeof effect === "function") await effect(request.files.next(), { path });
}
