/** Turns activity into lines of text. `list.ts` has already removed what the reader may not know. */
import { counted, listWords, must } from "@holdfast/base";
import type { ActivityLine } from "@holdfast/proto/master/v1/activity";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { ActivityKind, ActivityPhrases } from "../../kernel/activity.ts";
import { profileOf } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../tree/entries.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { subjectOf, visitorActorId } from "./actors.ts";
import type { ActivityItem } from "./state.ts";

/** The part of an item that one reader may know. */
export interface SeenItem extends ActivityItem {
  /** Each folder is undefined if the reader may not learn its name. */
  readonly folder: LocatedEntry | undefined;
  readonly source: LocatedEntry | undefined;
  /** Whether the reader can still open the entry. */
  readonly isReadable: boolean;
  /** Whether the reader may share the entry, and so may know about its links. */
  readonly isManaged: boolean;
}

/** The items that share a line. There is at least one. */
export interface ItemGroup {
  readonly kind: ActivityKind;
  readonly actorId: number;
  readonly sender: string;
  readonly items: readonly SeenItem[];
}

/** A person who looks at the activity of an entry. */
interface Reader {
  readonly userId: number;
  readonly entryId: number;
}

/** A longer list of people ends with "and 2 others". */
const namedGranteesMax = 3;

/** The line that a reader sees for a group of items. */
export function lineOf(tables: TableReader, group: ItemGroup, reader: Reader): PlainOf<ActivityLine> {
  const { kind, actorId, sender, items } = group;
  const first = must(items[0], "a line has an item");
  const isThroughLink = actorId === visitorActorId && items.every(({ isManaged }) => isManaged);
  const isOneEntry = items.every(({ entryId }) => entryId === first.entryId) && namesOneEntry(kind, first);
  return {
    kind: kind.name,
    atMs: Math.max(...items.map(({ datedAtMs }) => datedAtMs)),
    who: subjectOf(tables, { actorId, sender: isThroughLink ? sender : "" }, reader.userId),
    text: kind.sentence(phrasesOf(tables, group, reader)) + (isThroughLink ? " through a link" : ""),
    actorEmail: profileOf(tables, actorId)?.email ?? "",
    count: sumOf(items, "count"),
    entryId: isOneEntry && first.isReadable ? first.entryId : 0,
  };
}

function namesOneEntry({ grouping }: ActivityKind, { entryId, count }: SeenItem): boolean {
  return entryId !== 0 && (grouping !== "additions" || count === 1);
}

function phrasesOf(tables: TableReader, { kind, actorId, items }: ItemGroup, reader: Reader): ActivityPhrases {
  const first = must(items[0], "a line has an item");
  const isSingle = kind.grouping === "byEntry" || (items.length === 1 && namesOneEntry(kind, first));
  const phraseFor = (end: "folder" | "source") => (preposition: string) => {
    const folder = first[end];
    if (folder === undefined || items.some((item) => item[end]?.entryId !== folder.entryId)) return "";
    const isObvious = kind.isMove !== true && folder.entryId === reader.entryId;
    return isObvious ? "" : ` ${preposition} “${folder.entry.name || "My files"}”`;
  };
  return {
    what: isSingle ? nameOf(tables, first) : countEntries(items, kind),
    whom: granteesOf(tables, items, reader.userId),
    folder: phraseFor("folder"),
    source: phraseFor("source"),
    actorId,
    single: isSingle ? { ...first, isFolder: first.folderCount > 0 } : undefined,
  };
}

/** Deleted entries and root folders have no name. The root of a team folder is called by the team's name. */
function nameOf(tables: TableReader, { entryId, name, folderCount, folderId }: SeenItem): string {
  if (name !== "") return `“${name}”`;
  const root = folderId === 0 ? tables.get(entryTable, [entryId]) : undefined;
  const teamName = root && profileOf(tables, root.ownerId)?.name;
  if (teamName) return `“${teamName}”`;
  return folderCount > 0 ? "a folder" : "a file";
}

function countEntries(items: readonly SeenItem[], { grouping }: ActivityKind): string {
  const entryCountOf = (item: SeenItem) => (grouping === "repeats" && item.entryId !== 0 ? 1 : item.count);
  const folderCount = sumOf(items, "folderCount");
  const fileCount = items.reduce((sum, item) => sum + entryCountOf(item), 0) - folderCount;
  const parts = [fileCount > 0 && counted(fileCount, "file"), folderCount > 0 && counted(folderCount, "folder")];
  return parts.filter(Boolean).join(" and ");
}

function granteesOf(tables: TableReader, items: readonly SeenItem[], readerId: number): string {
  const ids = [...new Set(items.map(({ granteeId }) => granteeId))];
  const namedIds = ids.length > namedGranteesMax ? ids.slice(0, namedGranteesMax - 1) : ids;
  const names = namedIds.map((id) => (id === readerId ? "you" : granteeName(tables, id)));
  if (namedIds.length < ids.length) names.push(counted(ids.length - namedIds.length, "other"));
  return listWords(names);
}

function granteeName(tables: TableReader, granteeId: number): string {
  const profile = profileOf(tables, granteeId);
  if (profile === undefined) return "somebody who was removed";
  return profile.kind === ProfileKind.GROUP ? `the group ${profile.name}` : profile.name || profile.email;
}

function sumOf(items: readonly SeenItem[], field: "count" | "folderCount"): number {
  return items.reduce((sum, item) => sum + item[field], 0);
}
