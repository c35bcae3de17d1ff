import { assert, type Result, exhaustive, ok, refused, ByteReader, ByteWriter, sumOf } from "@holdfast/base";
import { entryBytes, type Entry, type EntryId } from "../core/log/entries.ts";
import type { Header, Message } from "../core/messages.ts";
import type { LogIndex, Term } from "../core/types.ts";
import {
  entryBytesMin,
  readEntry,
  readList,
  readPeer,
  readSnapshotMeta,
  writeEntry,
  writeSnapshotMeta,
} from "./entry-codec.ts";

/** Longer messages are refused without decoding them. */
export const messageBytesMax = 64 * 1024 * 1024;

const formatVersion = 1;
/** Masters that run different versions exchange these numbers, so the numbers must never change. */
const kindNumbers: Readonly<Record<Message["kind"], number>> = {
  voteRequest: 1,
  voteResponse: 2,
  appendRequest: 3,
  appendResponse: 4,
  heartbeatRequest: 5,
  heartbeatResponse: 6,
  snapshotRequest: 7,
  timeoutNow: 8,
  forwardedProposal: 9,
  forwardedTransfer: 10,
  readIndexRequest: 11,
  readIndexResponse: 12,
};
const kindByNumber = new Map(Object.entries(kindNumbers).map(([kind, number]) => [number, kind as Message["kind"]]));

/** Why bytes are not a valid message. */
export type MessageProblem = "tooLarge" | "unknownVersion" | "unknownKind" | "malformed";

/**
 * Encodes a message as its format version, kind, sender, receiver and term, followed by the fields that are specific to
 * its kind. Numbers are written as varints.
 */
export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter(estimateMessageBytes(message));
  writer.byte(formatVersion);
  writer.byte(kindNumbers[message.kind]);
  writer.varint(message.from);
  writer.varint(message.to);
  writer.varint(message.term);
  writeFields(writer, message);
  const bytes = writer.finish();
  assert(bytes.length <= messageBytesMax, "a message is within its limit");
  return bytes;
}

/**
 * Decodes untrusted bytes. The function never throws, and allocates at most a small multiple of the input's length. The
 * decoded entries share memory with `bytes`.
 */
export function decodeMessage(bytes: Uint8Array): Result<Message, MessageProblem> {
  if (bytes.length > messageBytesMax) return refused("tooLarge");
  const reader = new ByteReader(bytes);
  if (reader.byte() !== formatVersion) return refused(reader.isFailed ? "malformed" : "unknownVersion");
  const kind = kindByNumber.get(reader.byte());
  if (kind === undefined) return refused(reader.isFailed ? "malformed" : "unknownKind");
  const header = { from: readPeer(reader), to: readPeer(reader), term: reader.varint() as Term };
  const message = readFields(reader, kind, header);
  return reader.isComplete ? ok(message) : refused("malformed");
}

/** The size that is assumed for a message without entries. */
const smallMessageBytes = 64;

/** Estimates the encoded size of a message. */
export function estimateMessageBytes(message: Message): number {
  return smallMessageBytes + ("entries" in message ? sumOf(message.entries, entryBytes) : 0);
}

function writeFields(writer: ByteWriter, message: Message): void {
  switch (message.kind) {
    case "voteRequest":
      writeFlags(writer, message.isPreVote, message.isTransfer);
      writeId(writer, message.last);
      return writeId(writer, message.commit);
    case "voteResponse":
      writeFlags(writer, message.isPreVote, message.isRejected);
      return writeId(writer, message.commit);
    case "appendRequest":
      writeId(writer, message.previous);
      writer.varint(message.commit);
      writer.varint(message.entries.length);
      for (const entry of message.entries) writeEntry(writer, entry);
      return;
    case "appendResponse":
      writer.varint(message.index);
      writeFlags(writer, message.hint !== undefined, message.hasLost === true);
      if (message.hint !== undefined) writeId(writer, message.hint);
      return;
    case "heartbeatRequest":
      writeId(writer, message.commit);
      return writer.varint(message.round);
    case "heartbeatResponse":
      return writer.varint(message.round);
    case "snapshotRequest":
      return writeSnapshotMeta(writer, message.snapshot);
    case "timeoutNow":
      return;
    case "forwardedProposal":
      return writeForwarded(writer, message.entries);
    case "forwardedTransfer":
      return writer.varint(message.target);
    case "readIndexRequest":
      return writer.varint(message.request);
    case "readIndexResponse":
      writer.varint(message.request);
      return writer.varint(message.index);
    default:
      exhaustive(message);
  }
}

function readFields(reader: ByteReader, kind: Message["kind"], header: Header): Message {
  switch (kind) {
    case "voteRequest": {
      const [isPreVote, isTransfer] = readFlags(reader);
      return { ...header, kind, isPreVote, isTransfer, last: readId(reader), commit: readId(reader) };
    }
    case "voteResponse": {
      const [isPreVote, isRejected] = readFlags(reader);
      return { ...header, kind, isPreVote, isRejected, commit: readId(reader) };
    }
    case "appendRequest": {
      const previous = readId(reader);
      const commit = readIndex(reader);
      return { ...header, kind, previous, commit, entries: readEntries(reader, previous.index) };
    }
    case "appendResponse": {
      const index = readIndex(reader);
      const [hasHint, hasLost] = readFlags(reader);
      if (hasLost && !hasHint) reader.fail();
      if (!hasHint) return { ...header, kind, index };
      const response = { ...header, kind, index, hint: readId(reader) };
      return hasLost ? { ...response, hasLost } : response;
    }
    case "heartbeatRequest":
      return { ...header, kind, commit: readId(reader), round: reader.varint() };
    case "heartbeatResponse":
      return { ...header, kind, round: reader.varint() };
    case "snapshotRequest":
      return { ...header, kind, snapshot: readSnapshotMeta(reader) };
    case "timeoutNow":
      return { ...header, kind };
    case "forwardedProposal":
      return { ...header, kind, entries: readForwarded(reader) };
    case "forwardedTransfer":
      return { ...header, kind, target: readPeer(reader) };
    case "readIndexRequest":
      return { ...header, kind, request: reader.varint() };
    case "readIndexResponse":
      return { ...header, kind, request: reader.varint(), index: readIndex(reader) };
    default:
      return exhaustive(kind);
  }
}

function writeId(writer: ByteWriter, id: EntryId): void {
  writer.varint(id.term);
  writer.varint(id.index);
}

function readId(reader: ByteReader): EntryId {
  return { term: reader.varint() as Term, index: readIndex(reader) };
}

function readIndex(reader: ByteReader): LogIndex {
  return reader.varint() as LogIndex;
}

/** Writes two booleans as the lowest bits of one byte. */
function writeFlags(writer: ByteWriter, first: boolean, second: boolean): void {
  writer.byte((first ? 1 : 0) | (second ? 2 : 0));
}

function readFlags(reader: ByteReader): readonly [boolean, boolean] {
  const flags = reader.byte();
  if (flags > 3) reader.fail();
  return [(flags & 1) !== 0, (flags & 2) !== 0];
}

function readEntries(reader: ByteReader, previousIndex: number): readonly Entry[] {
  const count = reader.count(entryBytesMin);
  if (!Number.isSafeInteger(previousIndex + count)) reader.fail();
  const entries: Entry[] = [];
  for (let offset = 1; offset <= count && !reader.isFailed; offset++)
    entries.push(readEntry(reader, (previousIndex + offset) as LogIndex));
  return entries;
}

function readForwarded(reader: ByteReader): readonly Entry[] {
  return readList(reader, entryBytesMin + 1, () => readEntry(reader, readIndex(reader)));
}

function writeForwarded(writer: ByteWriter, entries: readonly Entry[]): void {
  writer.varint(entries.length);
  for (const entry of entries) {
    writer.varint(entry.index);
    writeEntry(writer, entry);
  }
}
