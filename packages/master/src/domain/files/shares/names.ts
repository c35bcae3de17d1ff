/**
 * The names in "Shared with me". They follow the entries' own, and differ from each other also on a disk that ignores
 * case. A share whose name is taken when it is made gets a number, which is stored and so stays. If a collision comes
 * later, by renaming or by joining a group, the one that had the name first keeps it.
 */
import { nameCollisionKey } from "@holdfast/base";
import { peopleOf } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, type EntryRecord } from "../entries/entry-record.ts";
import { keepBothName } from "../entries/keep-both.ts";
import { entryTable } from "../entries/state.ts";
import { holderOf, receivedIds, shareOf, type Holder } from "./held.ts";
import { nameFamilyTable, type NamedShare } from "./state.ts";

/** In a larger family it is less work to read all of a person's share ids than to ask for each member. */
const lookupsMax = 100;

/** What a name has in common with all that it can become by getting a number, which may also shorten it. */
export function nameFamilyOf(name: string): string {
  const [beginning = ""] = nameCollisionKey(name).split(/[.(]/, 1);
  return Array.from(beginning).slice(0, 32).join("").trimEnd();
}

/** The entries with shares in the family of a name. */
export function familyOf(tables: TableReader, name: string): readonly NamedShare[] {
  return tables.get(nameFamilyTable, [nameFamilyOf(name)])?.entries ?? [];
}

/** A person's names for the entries that they receive in the family of a name, by entry id. */
export function receivedNames(tables: TableReader, holder: Holder, name: string): ReadonlyMap<number, string> {
  const family = familyOf(tables, name);
  const heldIds = family.length > lookupsMax ? receivedIds(tables, holder) : undefined;
  const wishes = family.flatMap(({ entryId, sinceMs }) => {
    const share = heldIds?.has(entryId) === false ? undefined : shareOf(tables, holder, entryId);
    const entry = share && tables.get(entryTable, [entryId]);
    if (share === undefined || entry === undefined) return [];
    const wanted = share.aliasOf === entry.name ? share.alias : entry.name;
    return { entryId, entry, wanted, sinceMs: Math.max(sinceMs, share.atMs) };
  });
  wishes.sort((one, other) => one.sinceMs - other.sinceMs || one.entryId - other.entryId);
  const names = new Map<number, string>();
  const taken = new Set<string>();
  const give = (entryId: number, given: string): void => {
    names.set(entryId, given);
    taken.add(nameCollisionKey(given));
  };
  for (const { entryId, wanted } of wishes) if (!taken.has(nameCollisionKey(wanted))) give(entryId, wanted);
  for (const { entryId, entry } of wishes) if (!names.has(entryId)) give(entryId, numbered(entry, taken));
  return names;
}

/** The alias of a new share: empty, unless one of the people whom it reaches has the name for another entry. */
export function aliasFor(tables: TableReader, granteeId: number, entryId: number, entry: EntryRecord): string {
  if (familyOf(tables, entry.name).every((other) => other.entryId === entryId)) return "";
  const people = peopleOf(tables, granteeId);
  const taken = new Set<string>();
  // A group has names of its own, also while it has no members.
  for (const id of new Set([granteeId, ...people])) {
    const names = receivedNames(tables, holderOf(tables, id), entry.name);
    const present = id === granteeId ? names.get(entryId) : undefined;
    if (present !== undefined) return present === entry.name ? "" : present;
    for (const [otherId, name] of names) if (otherId !== entryId) taken.add(nameCollisionKey(name));
  }
  return taken.has(nameCollisionKey(entry.name)) ? numbered(entry, taken) : "";
}

function numbered({ name, kind }: EntryRecord, taken: ReadonlySet<string>): string {
  const isTaken = (one: string) => taken.has(nameCollisionKey(one));
  return keepBothName(name, { isFolder: kind === entryKind.folder, isTaken }) ?? name;
}
