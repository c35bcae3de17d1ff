/** Dead properties: texts that WebDAV clients store with an entry, and that mean nothing to the server. */
import { formatBytes, utf8Length } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, nested, record, text } from "../../store/value-codec.ts";

/** Properties of one entry, and the bytes of their namespaces, names and values. */
export const propertyLimits = { countMax: 128, bytesMax: 32 * 1024 } as const;

export interface DeadProperty {
  readonly namespace: string;
  readonly name: string;
  readonly value: string;
}

type PropertyChange = EventOf<"attributesSet">["propertyChanges"][number];

/** Key: entry id. Only an entry with `hasProperties` has a row. */
export const propertiesTable = defineTable({
  name: "properties",
  tag: 0x44,
  keyParts: [idPart],
  value: record<{ readonly properties: readonly DeadProperty[] }>({
    properties: listOf(nested<DeadProperty>({ namespace: text, name: text, value: text })),
  }),
});

/** An entry's properties, oldest first. Reads nothing if it has none. */
export function propertiesOf(
  tables: TableReader,
  entryId: number,
  { hasProperties }: { readonly hasProperties?: boolean | undefined },
): readonly DeadProperty[] {
  return hasProperties === true ? (tables.get(propertiesTable, [entryId])?.properties ?? []) : [];
}

/** The properties after changes, which are applied in order. Removing one that does not exist is no error. */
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

/** Whether locks protect a property. They protect all but the times and attributes of Windows. */
export function isProtectedProperty({ namespace, name }: PropertyChange): boolean {
  return namespace !== "urn:schemas-microsoft-com:" || !name.startsWith("Win32");
}

/** What counts against `propertyLimits.bytesMax`. */
export function propertyBytes(properties: readonly PropertyChange[]): number {
  return properties.reduce((sum, { namespace, name, value = "" }) => sum + utf8Length(namespace + name + value), 0);
}

/** The refusal if an entry can't have these properties; otherwise undefined. */
export function checkPropertyLimits(properties: readonly DeadProperty[]): Refused | undefined {
  const { countMax, bytesMax } = propertyLimits;
  if (properties.length <= countMax && propertyBytes(properties) <= bytesMax) return undefined;
  return refuse(
    "quotaExceeded",
    `A file or folder can have at most ${countMax} properties, with ${formatBytes(bytesMax)} in all.`,
  );
}
