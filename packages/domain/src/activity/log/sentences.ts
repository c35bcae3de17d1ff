/** Turns activity into lines of text. `visibility.ts` has already removed what the reader may not know. */
import { must, phrase, sumOf, type Phrase } from "@holdfast/base";
import type { ActivityLine } from "@holdfast/proto/master/v1/activity";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { quoted, type ActivityKind, type SentenceParts } from "../../kernel/activity.ts";
import { profileOf, shownName } from "../../kernel/profiles.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { namedChanger } from "../../tree/listings/named-changer.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { lifecycleActorId, sentenceFields, visitorActorId } from "./actors.ts";
import { isCounter, type ActivityItem, type ActivityRow } from "./state.ts";

/** An activity item, reduced to the details that a particular reader may see. */
export interface SeenItem extends ActivityItem {
  /** `folder` and `source` are undefined if the reader may not see that folder's name. */
  readonly folder: LocatedEntry | undefined;
  readonly source: LocatedEntry | undefined;
  /** Whether the reader can still open the entry. */
  readonly isReadable: boolean;
  /** Whether the reader may share the entry, and so may know about its links. */
  readonly isManaged: boolean;
}

/** The items that are shown together in one line. The list is never empty. */
export interface ItemGroup {
  readonly kind: ActivityKind;
  readonly actorId: number;
  /** The row that the items come from, and the owner in whose activity it is stored. */
  readonly row: ActivityRow;
  readonly ownerId: number;
  readonly items: readonly SeenItem[];
}

/** The fields of a line that concern Undo. */
export type UndoFields = Partial<Pick<PlainOf<ActivityLine>, "undoTerms" | "undoRewindId" | "isUndone">>;

/** A person who looks at the activity of an entry. */
interface Reader {
  readonly userId: number;
  readonly entryId: number;
}

/** The maximum number of people who are named in one line. A longer list ends with text such as "and 2 others". */
const namedGranteesMax = 3;

/** Returns the line that a reader sees for a group of items. */
export function lineOf(
  tables: TableReader,
  group: ItemGroup,
  reader: Reader,
): Omit<PlainOf<ActivityLine>, keyof UndoFields> {
  const { kind, actorId, row, items } = group;
  const first = must(items[0], "a line has an item");
  const isThroughLink = actorId === visitorActorId && items.every(({ isManaged }) => isManaged);
  const isOneEntry = items.every(({ entryId }) => entryId === first.entryId) && namesOneEntry(kind, first);
  const device = deviceOf(tables, group, reader.userId);
  const sentenceFor = (addressedId: number | undefined) => {
    const action = kind.sentence({ ...partsOf(tables, group, reader), people: granteesOf(tables, group, addressedId) });
    if (isThroughLink) return phrase("{action} through a link", { action });
    return device === "" ? action : phrase("{action} using {device}", { action, device: quoted(device) });
  };
  const wording = {
    readerId: reader.userId,
    english: sentenceFor(reader.userId),
    translatable: sentenceFor(undefined),
  };
  return {
    kind: kind.name,
    atMs: Math.max(...items.map(({ lastDatedAtMs }) => lastDatedAtMs)),
    ...sentenceFields(
      tables,
      { actorId, sender: isThroughLink ? row.sender : ruleAuthorOf(tables, group, reader.userId) },
      wording,
    ),
    actorEmail: profileOf(tables, actorId)?.email ?? "",
    count: sumOf(items, (item) => item.count),
    entryId: isOneEntry && first.isReadable ? first.entryId : 0,
    ...(row.versionAtMs !== undefined && { versionAtMs: row.versionAtMs }),
  };
}

function namesOneEntry({ grouping }: ActivityKind, item: SeenItem): boolean {
  return !isCounter(item) && (grouping !== "additions" || item.count === 1);
}

function partsOf(
  tables: TableReader,
  { kind, actorId, items }: ItemGroup,
  reader: Reader,
): Omit<SentenceParts, "people"> {
  const first = must(items[0], "a line has an item");
  const isSingle = kind.grouping === "byEntry" || (items.length === 1 && namesOneEntry(kind, first));
  const folderName = (end: "folder" | "source") => {
    const folder = first[end];
    if (folder === undefined || items.some((item) => item[end]?.entryId !== folder.entryId)) return undefined;
    const isObvious = kind.isMove !== true && folder.entryId === reader.entryId;
    if (isObvious) return undefined;
    return folder.entry.name === "" ? phrase("“My files”") : quoted(folder.entry.name);
  };
  return {
    items: isSingle ? nameOf(tables, first) : countEntries(items, kind),
    folder: folderName("folder"),
    source: folderName("source"),
    actorId,
    single: isSingle ? { ...first, isFolder: first.folderCount > 0 } : undefined,
  };
}

/**
 * Returns the name to show for an item's entry. The root of a team folder has no name, so the team's name is used. Any
 * other entry without a name, such as a deleted one, is called "a file" or "a folder".
 */
function nameOf(tables: TableReader, { entryId, name, folderCount, folderId }: SeenItem): Phrase | string {
  if (name !== "") return quoted(name);
  const root = folderId === 0 ? tables.get(entryTable, [entryId]) : undefined;
  const teamName = root && profileOf(tables, root.ownerId)?.name;
  if (teamName) return quoted(teamName);
  return folderCount > 0 ? phrase("a folder") : phrase("a file");
}

function countEntries(items: readonly SeenItem[], { grouping }: ActivityKind): Phrase {
  const entryCountOf = (item: SeenItem) => (grouping === "repeats" && !isCounter(item) ? 1 : item.count);
  const folderCount = sumOf(items, (item) => item.folderCount);
  const fileCount = sumOf(items, entryCountOf) - folderCount;
  const files = phrase("{count, plural, one {# file} other {# files}}", { count: fileCount });
  const folders = phrase("{count, plural, one {# folder} other {# folders}}", { count: folderCount });
  if (folderCount === 0) return files;
  return fileCount > 0 ? phrase("{first} and {second}", { first: files, second: folders }) : folders;
}

/** Lists the people and groups that are involved. The person with `addressedId` is called "you" or "yourself". */
function granteesOf(
  tables: TableReader,
  { actorId, items, kind }: ItemGroup,
  addressedId: number | undefined,
): Phrase | string {
  const pronoun = actorId === addressedId && kind.hasPeopleAsSubject !== true ? "yourself" : "you";
  const ids = [...new Set(items.map(({ otherPartyId }) => otherPartyId))];
  const [first = "", second, third] = ids
    .slice(0, namedGranteesMax)
    .map((id) => (id === addressedId ? pronoun : otherPartyName(tables, id)));
  if (second === undefined) return first;
  if (third === undefined) return phrase("{first} and {second}", { first, second });
  if (ids.length === namedGranteesMax) return phrase("{first}, {second} and {third}", { first, second, third });
  return phrase("{first}, {second} and {count} others", { first, second, count: ids.length - 2 });
}

function otherPartyName(tables: TableReader, otherPartyId: number): Phrase | string {
  const profile = profileOf(tables, otherPartyId);
  if (profile === undefined) return phrase("a deleted account or group");
  if (profile.kind === ProfileKind.GROUP) return phrase("the group {name}", { name: profile.name });
  return shownName(profile);
}

/** Returns the name of the app password or S3 key that acted. It is empty for a session, and for other readers. */
function deviceOf(tables: TableReader, { actorId, row }: ItemGroup, readerId: number): string {
  if (row.changerId !== actorId) return "";
  return namedChanger(tables, { userId: actorId, deviceId: row.deviceId }, readerId).device;
}

/** Returns the name of the key or the person whose lifecycle rule caused a line. It is empty for any other line. */
function ruleAuthorOf(tables: TableReader, { actorId, row }: ItemGroup, readerId: number): string {
  if (actorId !== lifecycleActorId || row.changerId === undefined) return "";
  const { device, person } = namedChanger(tables, { userId: row.changerId, deviceId: row.deviceId }, readerId);
  return device || person;
}
