import { assert, ByteReader, ByteWriter, sumOf } from "@holdfast/base";
import { entryBytes, type Entry, type HardState, type SnapshotMeta } from "../core/log/entries.ts";
import type { LogIndex, Term } from "../core/types.ts";
import { readEntry, readPeer, readSnapshotMeta, writeEntry, writeSnapshotMeta } from "../transport/entry-codec.ts";
import { readPosition, writePosition } from "../transport/position-codec.ts";
import { recordAlignmentBytes, recordHeaderBytes } from "./record.ts";

/** The content of one record, in the order in which it takes effect. */
export interface RecordedChange {
  /**
   * Moves the start of the log to this position. With `keep`, later entries remain, as in a compaction. With `drop`,
   * all entries are deleted, as when a snapshot is installed.
   */
  readonly start?: { readonly meta: SnapshotMeta; readonly entries: "keep" | "drop" };
  /** The new entries. They replace all existing entries at or after the index of the first new entry. */
  readonly entries: readonly Entry[];
  readonly hardState?: HardState;
  /** Marks the entries as replacements for damaged entries. Later entries in the log are kept. */
  readonly isRepair?: true;
  /** Votes and acknowledgements of the other members; see `Members`. */
  readonly promises?: Uint8Array;
  /**
   * A snapshot that is about to replace the state machine's state. If the replacement succeeds, the log must restart at
   * this snapshot.
   */
  readonly intent?: SnapshotMeta;
}

const flagBits = {
  hardState: 1,
  startKeep: 2,
  startDrop: 4,
  startContext: 8,
  intent: 16,
  repair: 32,
  promises: 64,
} as const;

/** All known flags combined. A larger value means that a newer version of Holdfast wrote the record. */
const flagsMax = 127;
/** The usual size of a change without its entries, for the first allocation. */
const otherFieldsBytes = 128;

/**
 * Encodes a change in the layout that `sealRecord` expects, with room for the record header at the start and for
 * padding at the end.
 */
export function encodeChange(change: RecordedChange): { readonly record: Uint8Array; readonly bodyBytes: number } {
  const writer = new ByteWriter(recordHeaderBytes + otherFieldsBytes + sumOf(change.entries, entryBytes));
  writer.skip(recordHeaderBytes);
  const startBit =
    change.start === undefined ? 0 : change.start.entries === "keep" ? flagBits.startKeep : flagBits.startDrop;
  const context = change.start?.meta.context;
  const contextBit = context === undefined ? 0 : flagBits.startContext;
  writer.byte(
    (change.hardState === undefined ? 0 : flagBits.hardState) |
      startBit |
      contextBit |
      (change.intent === undefined ? 0 : flagBits.intent) |
      (change.isRepair === true ? flagBits.repair : 0) |
      (change.promises === undefined ? 0 : flagBits.promises),
  );
  if (change.hardState !== undefined) {
    writer.varint(change.hardState.term);
    writer.varint(change.hardState.vote);
    writer.varint(change.hardState.commit);
  }
  if (change.start !== undefined) writeSnapshotMeta(writer, change.start.meta);
  if (context !== undefined) writer.sized(context);
  if (change.intent !== undefined) writePosition(writer, change.intent);
  if (change.promises !== undefined) writer.sized(change.promises);
  const first = change.entries[0]?.index ?? 0;
  for (const [offset, entry] of change.entries.entries()) {
    assert(entry.index === first + offset, "the entries of a change are contiguous");
    writeEntry(writer, entry);
  }
  const bodyBytes = writer.length - recordHeaderBytes;
  const overhang = writer.length % recordAlignmentBytes;
  if (overhang > 0) writer.skip(recordAlignmentBytes - overhang);
  return { record: writer.finish(), bodyBytes };
}

/** Decodes a record's body; undefined when it is malformed. Entries share memory with `body`. */
export function decodeChange(
  body: Uint8Array,
  entries: { readonly firstIndex: number; readonly entryCount: number },
): RecordedChange | undefined {
  const reader = new ByteReader(body);
  const flags = reader.byte();
  const has = (flag: keyof typeof flagBits): boolean => (flags & flagBits[flag]) !== 0;
  const hardState = has("hardState") ? readHardState(reader) : undefined;
  const position = has("startKeep") || has("startDrop") ? readSnapshotMeta(reader) : undefined;
  const meta = position !== undefined && has("startContext") ? { ...position, context: reader.sized() } : position;
  const intent = has("intent") ? readPosition(reader) : undefined;
  const promises = has("promises") ? reader.sized() : undefined;
  if (flags > flagsMax) return undefined;
  const decoded: Entry[] = [];
  for (let offset = 0; offset < entries.entryCount && !reader.isFailed; offset++) {
    decoded.push(readEntry(reader, (entries.firstIndex + offset) as LogIndex));
  }
  if (!reader.isComplete) return undefined;
  return {
    entries: decoded,
    ...(has("repair") && { isRepair: true }),
    ...(intent && { intent }),
    ...(promises && { promises }),
    ...(hardState && { hardState }),
    ...(meta && { start: { meta, entries: has("startDrop") ? "drop" : "keep" } }),
  };
}

function readHardState(reader: ByteReader): HardState {
  return { term: reader.varint() as Term, vote: readPeer(reader), commit: reader.varint() as LogIndex };
}
