/**
 * Dead properties are values that WebDAV clients store with an entry. The server keeps them without interpreting them.
 */
import { formatBytes, utf8Length } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, nested, record, text } from "../../store/value-codec.ts";

/** The limits for one entry: the number of properties, and the total size of their namespaces, names and values. */
export const propertyLimits = { countMax: 128, bytesMax: 32 * 1024 } as const;

export interface DeadProperty {
  readonly namespace: string;
  readonly name: string;
  readonly value: string;
}

type PropertyChange = EventOf<"attributesSet">["propertyChanges"][number];

/** The dead properties of each entry with `hasProperties`; key: entry id. */
export const propertiesTable = defineTable({
  name: "properties",
  tag: 0x44,
  keyParts: [idPart],
  value: record<{ readonly properties: readonly DeadProperty[] }>({
    properties: listOf(nested<DeadProperty>({ namespace: text, name: text, value: text })),
  }),
});

/** Returns an entry's properties, oldest first. No table is read for an entry without properties. */
export function propertiesOf(
  tables: TableReader,
  entryId: number,
  { hasProperties }: { readonly hasProperties?: boolean | undefined },
): readonly DeadProperty[] {
  return hasProperties === true ? (tables.get(propertiesTable, [entryId])?.properties ?? []) : [];
}

/** Applies changes to a list of properties, in order. Removing a property that does not exist is not an error. */
export function withChanges(
  properties: readonly DeadProperty[],
  changes: readonly PropertyChange[],
): readonly DeadProperty[] {
  const keyOf = ({ namespace, name }: PropertyChange) => `${namespace.length}:${namespace}${name}`;
  const byKey = new Map(properties.map((property) => [keyOf(property), property]));
  for (const change of changes) {
    const { namespace, name, value } = change;
    if (value === undefined) byKey.delete(keyOf(change));
    else byKey.set(keyOf(change), { namespace, name, value });
  }
  return [...byKey.values()];
}

/**
 * Returns whether WebDAV locks protect a property. They protect all properties except Windows file times and
 * attributes.
 */
export function isProtectedProperty({ namespace, name }: PropertyChange): boolean {
  return namespace !== "urn:schemas-microsoft-com:" || !name.startsWith("Win32");
}

/** Returns the size of properties as it counts towards `propertyLimits.bytesMax`. */
export function propertyBytes(properties: readonly PropertyChange[]): number {
  return properties.reduce((sum, { namespace, name, value = "" }) => sum + utf8Length(namespace + name + value), 0);
}

/** Returns a refusal if these properties exceed the limits for one entry. */
export function checkPropertyLimits(properties: readonly DeadProperty[]): Refused | undefined {
  const { countMax, bytesMax } = propertyLimits;
  if (properties.length <= countMax && propertyBytes(properties) <= bytesMax) return undefined;
  return refuse(
    "quotaExceeded",
    `A file or folder can have at most ${countMax} properties with a total size of ${formatBytes(bytesMax)}.`,
  );
}
