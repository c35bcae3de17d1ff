/** Activity in plain words. It says only what `list.ts` has let through. */
import { must, roles } from "@holdfast/base";
import type { ActivityLine } from "@holdfast/proto/master/v1/master";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { profileOf } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";
import type { LocatedEntry } from "../entries/locate.ts";
import { entryTable } from "../entries/state.ts";
import { clusterActorId, visitorActorId, type ActivityItem, type ActivityKind } from "./state.ts";

/** An item as somebody may know it. */
export interface SeenItem extends ActivityItem {
  /** Set if they may be named. */
  readonly folder: LocatedEntry | undefined;
  readonly source: LocatedEntry | undefined;
  readonly isReadable: boolean;
  readonly knowsLinks: boolean;
}

/** What one line tells. It has at least one item. */
export interface Happening {
  readonly kind: string;
  readonly actorId: number;
  readonly sender: string;
  readonly items: readonly SeenItem[];
}

const namedGranteesMax = 3;
const roleNames = new Map<number, string>(Object.entries(roles).map(([name, role]) => [role, name]));

/** The line for a reader who looks at an entry. */
export function lineOf(
  tables: TableReader,
  happening: Happening,
  reader: { readonly userId: number; readonly entryId: number },
): PlainOf<ActivityLine> {
  const { kind, actorId, sender, items } = happening;
  const first = must(items[0], "a line has an item");
  const isThroughLink = actorId === visitorActorId && items.every(({ knowsLinks }) => knowsLinks);
  const isOneEntry = items.every(({ entryId }) => entryId === first.entryId) && (kind !== "added" || first.count === 1);
  return {
    kind,
    atMs: Math.max(...items.map(({ datedAtMs }) => datedAtMs)),
    who: subjectOf(tables, { actorId, sender: isThroughLink ? sender : "" }, reader.userId),
    text: predicateOf(tables, happening, reader) + (isThroughLink ? " through a link" : ""),
    actorEmail: profileOf(tables, actorId)?.email ?? "",
    count: sumOf(items, "count"),
    entryId: isOneEntry && first.isReadable ? first.entryId : 0,
  };
}

/** Who did something, for the beginning of a sentence. A visitor can give any name, so it is marked as theirs. */
export function subjectOf(
  tables: TableReader,
  { actorId, sender }: Pick<Happening, "actorId" | "sender">,
  readerId: number,
): string {
  if (actorId === readerId) return "You";
  if (actorId === clusterActorId) return "Holdfast";
  if (actorId === visitorActorId) return sender === "" ? "Somebody" : `${sender} (visitor)`;
  const profile = profileOf(tables, actorId);
  return profile === undefined ? "A removed account" : profile.name || profile.email;
}

/** "as viewer". */
export function asRole(role: number): string {
  return `as ${roleNames.get(role)}`;
}

/** "1 file", "1,200 files". */
export function counted(count: number, noun: string): string {
  return `${String(count).replaceAll(/\B(?=(\d{3})+$)/g, ",")} ${noun}${count === 1 ? "" : "s"}`;
}

function predicateOf(
  tables: TableReader,
  { kind, actorId, items }: Happening,
  reader: { readonly userId: number; readonly entryId: number },
): string {
  const first = must(items[0], "a line has an item");
  const isOne = items.length === 1 && first.entryId !== 0 && (kind !== "added" || first.count === 1);
  const it = nameOf(tables, first);
  const what = isOne ? it : countedEntries(items, kind);
  const at = (preposition: string, end: "folder" | "source" = "folder") => {
    const folder = first[end];
    if (folder === undefined || items.some((item) => item[end]?.entryId !== folder.entryId)) return "";
    if (kind !== "moved" && folder.entryId === reader.entryId) return "";
    return ` ${preposition} “${folder.entry.name || "My files"}”`;
  };
  const isRenamed = isOne && first.formerName !== "" && first.formerName !== first.name;
  const [formerly, now] = isRenamed ? [`“${first.formerName}”`, `“${first.name}”`] : [what, ""];
  const whom = () => granteesOf(tables, items, reader.userId);
  const predicates: Record<ActivityKind, () => string> = {
    added: () =>
      isOne && first.folderCount > 0 && first.name !== ""
        ? `made the folder ${it}${at("in")}`
        : `added ${what}${at("to")}`,
    saved: () =>
      isOne
        ? `saved ${first.count === 1 ? "a new version" : counted(first.count, "new version")} of ${it}`
        : `saved new versions of ${what}${at("in")}`,
    renamed: () => (isRenamed ? `renamed ${formerly} to ${now}` : `renamed ${what}${at("in")}`),
    moved: () =>
      `moved ${formerly}${at(at("to") === "" ? "out of" : "from", "source")}${at("to")}${now && ` as ${now}`}`,
    trashed: () => `moved ${what}${at("from")} to the trash`,
    hidden: () => `hid ${what}${at("in")} with a delete marker (S3)`,
    restored: () => `restored ${what}${at("to")}`,
    purged: () => `deleted ${what} permanently`,
    trashEmptied: () => "emptied the trash",
    shared: () => `shared ${it} with ${whom()} ${asRole(first.role)}`,
    unshared: () => `stopped sharing ${it} with ${whom()}`,
    linkCreated: () => `made a link to ${it}`,
    linkChanged: () => `changed a link to ${it}`,
    linkEnded: () => `ended a link to ${it}`,
    linkStopped: () => `stopped a link to ${it}, because the access that it was created with has ended`,
    linkTakenOver: () => `took over a link to ${it}`,
    objectLockEnabled: () => `turned on Object Lock for ${what}`,
    defaultRetentionSet: () => `set a default retention for ${what} (Object Lock)`,
    defaultRetentionRemoved: () => `removed the default retention of ${what} (Object Lock)`,
    versionsLocked: () => `locked ${what}${at("in")} with Object Lock`,
    lockBroken: () => `broke the lock that ${whom()} held on ${it}`,
    handedOver: () => (actorId === first.granteeId ? `became the owner of ${it}` : `transferred ${it} to ${whom()}`),
  };
  return predicates[kind as ActivityKind]();
}

function nameOf(tables: TableReader, { entryId, name, folderCount, folderId }: SeenItem): string {
  if (name !== "") return `“${name}”`;
  const root = folderId === 0 ? tables.get(entryTable, [entryId]) : undefined;
  const teamName = root && profileOf(tables, root.ownerId)?.name;
  return teamName ? `“${teamName}”` : folderCount > 0 ? "a folder" : "a file";
}

function countedEntries(items: readonly SeenItem[], kind: string): string {
  const folderCount = sumOf(items, "folderCount");
  // A file may have been saved several times.
  const count = items.reduce((sum, item) => sum + (kind === "saved" && item.entryId !== 0 ? 1 : item.count), 0);
  const files = count > folderCount ? [counted(count - folderCount, "file")] : [];
  return [...files, ...(folderCount > 0 ? [counted(folderCount, "folder")] : [])].join(" and ");
}

function granteesOf(tables: TableReader, items: readonly SeenItem[], readerId: number): string {
  const ids = [...new Set(items.map(({ granteeId }) => granteeId))];
  const namedIds = ids.length > namedGranteesMax ? ids.slice(0, namedGranteesMax - 1) : ids;
  const names = namedIds.map((id) => {
    const profile = profileOf(tables, id);
    if (id === readerId || profile === undefined) return id === readerId ? "you" : "somebody who was removed";
    return profile.kind === ProfileKind.GROUP ? `the group ${profile.name}` : profile.name || profile.email;
  });
  if (namedIds.length < ids.length) names.push(counted(ids.length - namedIds.length, "other"));
  return [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");
}

function sumOf(items: readonly SeenItem[], field: "count" | "folderCount"): number {
  return items.reduce((sum, item) => sum + item[field], 0);
}
