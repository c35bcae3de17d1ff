import { crc32OfSmall, encodeUtf8 } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { listOf, nested, record, uint } from "../../store/value-codec.ts";
import { locate, type LocatedEntry } from "../../tree/places/locate.ts";

/**
 * The longest pause allowed between two steps of a save. For example, davfs2 waits 10 s before it sends a closed file.
 */
export const savePauseMsMax = 30_000;
/** The number of vacated names that are kept per account. Apps save only a few files at a time. */
const namesMax = 16;

interface VacatedName {
  readonly clientId: number;
  readonly entryId: number;
  readonly parentId: number;
  /**
   * The CRC-32 of the vacated name. The name itself is not stored, because this row can outlive a file that is deleted
   * permanently.
   */
  readonly nameCrc32: number;
  readonly atMs: number;
  /** The file's revision immediately after it was deleted or renamed. */
  readonly revision: number;
}

/**
 * The names that an account's clients most recently freed by deleting or renaming a file, newest first; key: user id.
 */
export const vacatedNamesTable = defineTable({
  name: "vacatedNames",
  tag: 0x45,
  keyParts: [idPart],
  value: record<{ readonly names: readonly VacatedName[] }>({
    names: listOf(
      nested<VacatedName>({
        clientId: uint,
        entryId: uint,
        parentId: uint,
        nameCrc32: uint,
        atMs: uint,
        revision: uint,
      }),
    ),
  }),
});

function crc32Of(name: string): number {
  return crc32OfSmall(encodeUtf8(name));
}

/** Records a vacated name. The event must follow the one that deleted or renamed the file, in the same batch. */
export function evolveNameVacated(tables: Tables, event: EventOf<"nameVacated">, { atMs, index }: EvolveContext): void {
  const { userId, clientId, entryId, parentId, name } = event;
  const others = tables.get(vacatedNamesTable, [userId])?.names.slice(0, namesMax - 1) ?? [];
  const names = [{ clientId, entryId, parentId, nameCrc32: crc32Of(name), atMs, revision: index }, ...others];
  tables.set(vacatedNamesTable, [userId], { names });
}

/** Deletes an account's vacated names. */
export function forgetVacatedNames(tables: Tables, userId: number): void {
  tables.delete(vacatedNamesTable, [userId]);
}

/** A free name that a client is about to give to a file. */
export interface WantedName {
  readonly parent: LocatedEntry;
  readonly name: string;
  readonly userId: number;
  readonly clientId: number | undefined;
  /** Leader time at which the client began to send the file. */
  readonly atMs: number;
}

/**
 * Returns the file that had this name until the same client deleted or renamed it a moment ago. Returns undefined if
 * the file has changed since then.
 */
export function formerFile(tables: TableReader, wanted: WantedName): LocatedEntry | undefined {
  const { parent, name, userId, clientId, atMs } = wanted;
  const vacated = tables
    .get(vacatedNamesTable, [userId])
    ?.names.find(
      (one) => atMs - one.atMs <= savePauseMsMax && one.parentId === parent.entryId && one.nameCrc32 === crc32Of(name),
    );
  if (vacated === undefined || vacated.clientId !== clientId) return undefined;
  const found = locate(tables, vacated.entryId);
  return found?.entry.revision === vacated.revision && found.ownerId === parent.ownerId ? found : undefined;
}
