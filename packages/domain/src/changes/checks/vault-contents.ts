/**
 * The rule that an encrypted folder accepts only what Cryptomator's vault format contains
 * (https://docs.cryptomator.org/security/vault/). Only names are checked, so a whole vault uploads in any order.
 */
import { keyNames, normaliseName, phrase } from "@holdfast/base";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { childrenSet, entryKind, entryTable } from "../../tree/entries/entries.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import { childNamed } from "../../tree/places/children.ts";
import { Arrivals, type Arrival } from "./arrivals.ts";
import { entriesWithin } from "./subtrees.ts";

/** Every vault contains this file. */
const configName = "vault.cryptomator";

/** The translations of the notice that Cryptomator puts into a new vault. */
const notices =
  /^(IMPORTANTE?|WICHTIG|BELANGRIJK|Dôležité|DŮLEŽITÉ|FONTOS|MAHALAGA|MUHIMU|PENTING|QUAN_TRONG|SVARBU|SVARĪGI|VAZNA|VAŽNO|VIKTIGT?|ΣΗΜΑΝΤΙΚΟ|ВАЖЛИВО|ВАЖНО|МӨҺИМ|חשוב|مهم|مۇھىم|هام|গুরুত্বপূর্ণ|โปรดอ่านข้อความนี้|重要)( .*)?\.r(tf|ft)$/u;
/** Apps add text around these names for backups, temporary files and conflicted copies. */
const keyFiles = /^\S*(vault|masterkey).*\.cryptomator/;
const encryptedItems = /\.c9[rsu]/;
/** The two levels of folders in `d`, which are named after a hash in Base32. */
const hashFolders = /^([A-Z2-7]{2}|[A-Z2-7]{30})( .*)?$/;
/** Cryptomator tries these names in `c`, to find out what a drive supports. */
const probes = /^(write-access.*|a+|nnn|\d{3})$/;
/** Finder and Explorer add these files to any folder that they show. */
const folderSettings = /^(\._.*|\.DS_Store|Thumbs\.db|desktop\.ini)$/i;
/** The deepest items have the form `d/AB/CDE/name.c9s/contents.c9r`. */
const levelsMax = 5;
const examinedChildrenMax = 100;

/** Returns a refusal if events put an item that is not encrypted into a vault. Errors: `denied`. */
export function checkVaultContents(tables: TableReader, events: readonly DomainEvent[]): Refused | undefined {
  const arrivals = new Arrivals(tables);
  const changedIds = new Set<number>();
  const uploads: Arrival[] = [];
  for (const event of events) {
    const arrival = arrivals.note(event);
    if (arrival !== undefined) changedIds.add(arrival.entryId);
    if (arrival !== undefined && (event.kind === "entryMoved" || event.kind === "entryTransferred"))
      for (const entryId of carriedIds(tables, arrival, arrivals)) changedIds.add(entryId);
    if (event.kind === "entryTrashed") changedIds.delete(event.entryId);
    // An upload is refused before its parts reach the server.
    if (event.kind === "uploadStarted") uploads.push(...destinationOf(tables, event));
    if (event.kind !== "versionCommitted") continue;
    // A backup is restored whole, including any plain files that its vaults had.
    if (event.recordedRow === undefined) changedIds.add(event.entryId);
    else changedIds.delete(event.entryId);
  }
  const items = [...[...changedIds].flatMap((entryId) => arrivals.placeOf(entryId) ?? []), ...uploads];
  const plain = items.find((item) => refusingVault(tables, item, arrivals) !== undefined);
  if (plain === undefined) return undefined;
  return refuse(
    "denied",
    phrase(
      '"{name}" is not encrypted, so it can\'t be stored in an encrypted folder. Unlock that folder in the web app or in Cryptomator, and add the item there.',
      { name: plain.name },
    ),
  );
}

/**
 * Returns the `vault.cryptomator` of the vault that does not accept an item, or undefined if there is no such vault.
 */
export function refusingVault(
  tables: TableReader,
  item: Arrival,
  arrivals = new Arrivals(tables),
): ReturnType<typeof childNamed> {
  let [below, level] = [item, 0];
  for (const folder of arrivals.lineageOf(item)) {
    if (level > levelsMax) break;
    // A root folder is never a vault, so that one stray file cannot block a whole drive.
    const mayBeTop = level === 1 || (level > 1 && (below.name === "d" || below.name === "c"));
    if (mayBeTop && folder.name !== "" && !belongs(item, level === 1 ? "" : below.name)) {
      const config = childNamed(tables, folder.entryId, configName);
      if (config?.entry.kind === entryKind.file && isVault(tables, folder.entryId)) return config;
    }
    [below, level] = [folder, level + 1];
  }
  return undefined;
}

/** Tells a vault, which may still be uploading, from an ordinary folder in which somebody keeps a vault's key files. */
function isVault(tables: TableReader, folderId: number): boolean {
  if (childNamed(tables, folderId, "d")?.entry.kind === entryKind.folder) return true;
  return firstIds(tables, childrenSet(folderId), examinedChildrenMax).every((entryId) => {
    const { name, kind } = entryOf(tables, entryId);
    return belongs({ name, isFolder: kind === entryKind.folder }, "");
  });
}

/** Returns the ids of the items in a folder that is moved into a vault, or within one. */
function carriedIds(tables: TableReader, moved: Arrival, arrivals: Arrivals): readonly number[] {
  const { entryId } = moved;
  const entry = moved.isFolder ? tables.get(entryTable, [entryId]) : undefined;
  // Only a vault refuses an item without a name.
  if (entry === undefined || refusingVault(tables, { ...moved, name: "" }, arrivals) === undefined) return [];
  const within = entriesWithin(tables, { entryId, entry })?.map((one) => one.entryId);
  return within ?? firstIds(tables, childrenSet(entryId), examinedChildrenMax);
}

/** Returns whether an item may be in a part of a vault, which is "d", "c", or "" for the top folder. */
function belongs({ name, isFolder }: Pick<Arrival, "name" | "isFolder">, part: string): boolean {
  if (!isFolder && folderSettings.test(name)) return true;
  if (part === "c") return probes.test(name);
  if (part === "d") return encryptedItems.test(name) || (isFolder && hashFolders.test(name));
  return isFolder ? name === "d" || name === "c" : keyFiles.test(name) || notices.test(name);
}

/** Returns the first item that an upload will add, if that is known. An S3 upload has a key instead of a name. */
function destinationOf(tables: TableReader, { parentId, name, objectWrite }: EventOf<"uploadStarted">): Arrival[] {
  // Some uploads start in a folder above their destination, so an encrypted name is checked only when it is committed.
  if (encryptedItems.test(name)) return [];
  const names = objectWrite === undefined ? [name] : keyNames(name).map(normaliseName);
  let item = { entryId: 0, parentId, name: "", isFolder: false };
  for (const [position, each] of names.entries()) {
    item = { ...item, name: each, isFolder: position < names.length - 1 };
    const folder = item.isFolder ? childNamed(tables, item.parentId, each) : undefined;
    if (folder === undefined) break;
    item.parentId = folder.entryId;
  }
  return item.name === "" ? [] : [item];
}
