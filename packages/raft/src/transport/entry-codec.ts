import type { ByteReader, ByteWriter } from "@holdfast/base";
import type {
  ConfigurationChange,
  Entry,
  MemberAction,
  Membership,
  Payload,
  SnapshotMeta,
  Transition,
} from "../core/log/entries.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";

/** These numbers are stored in logs. They must never change. */
const payloadKinds = { empty: 0, application: 1, configuration: 2 } as const;
const actions: readonly MemberAction[] = ["addVoter", "addLearner", "remove", "update", "readmit"];
const versions: readonly ConfigurationChange["version"][] = [1, 2];
const transitions: readonly Transition[] = ["auto", "implicit", "explicit"];

/** Minimum size of an entry: term and kind. */
export const entryBytesMin = 2;

/** Writes term and payload. The index follows from the entry's position. */
export function writeEntry(writer: ByteWriter, entry: Entry): void {
  writer.varint(entry.term);
  writer.byte(payloadKinds[entry.payload.kind]);
  if (entry.payload.kind === "application") writer.sized(entry.payload.data);
  if (entry.payload.kind === "configuration") writeChange(writer, entry.payload.change);
}

/** Reads the output of `writeEntry`. Check the reader for errors. The data shares memory with the reader. */
export function readEntry(reader: ByteReader, index: LogIndex): Entry {
  return { term: reader.varint() as Term, index, payload: readPayload(reader) };
}

function readPayload(reader: ByteReader): Payload {
  switch (reader.byte()) {
    case payloadKinds.empty:
      return { kind: "empty" };
    case payloadKinds.application:
      return { kind: "application", data: reader.sized() };
    case payloadKinds.configuration:
      return { kind: "configuration", change: readChange(reader) };
    default:
      reader.fail();
      return { kind: "empty" };
  }
}

function writeChange(writer: ByteWriter, change: ConfigurationChange): void {
  writer.byte(versions.indexOf(change.version));
  writer.byte(transitions.indexOf(change.transition));
  writer.varint(change.steps.length);
  for (const step of change.steps) {
    writer.byte(actions.indexOf(step.action));
    writer.varint(step.peer);
  }
  writer.sized(change.context);
}

function readChange(reader: ByteReader): ConfigurationChange {
  const version = readChoice(reader, versions, 2);
  const transition = readChoice(reader, transitions, "auto");
  const steps = readList(reader, 2, () => ({ action: readChoice(reader, actions, "update"), peer: readPeer(reader) }));
  return { version, transition, steps, context: reader.sized() };
}

/** Writes a snapshot's position and membership. */
export function writeSnapshotMeta(writer: ByteWriter, meta: SnapshotMeta): void {
  writer.varint(meta.index);
  writer.varint(meta.term);
  const { voters, votersOutgoing, learners, learnersNext } = meta.membership;
  for (const list of [voters, votersOutgoing, learners, learnersNext]) {
    writer.varint(list.length);
    for (const peer of list) writer.varint(peer);
  }
  writer.byte(meta.membership.autoLeave ? 1 : 0);
}

/** Reads the output of `writeSnapshotMeta`. */
export function readSnapshotMeta(reader: ByteReader): SnapshotMeta {
  const index = reader.varint() as LogIndex;
  const term = reader.varint() as Term;
  const peers = (): readonly PeerId[] => readList(reader, 1, () => readPeer(reader));
  const membership: Membership = {
    voters: peers(),
    votersOutgoing: peers(),
    learners: peers(),
    learnersNext: peers(),
    autoLeave: readFlag(reader),
  };
  return { index, term, membership };
}

/** Reads a boolean, whose byte must be 0 or 1. */
export function readFlag(reader: ByteReader): boolean {
  const value = reader.byte();
  if (value > 1) reader.fail();
  return value === 1;
}

/** Reads a peer's id, which may be `nobody`. */
export function readPeer(reader: ByteReader): PeerId {
  const value = reader.varint();
  if (value > 0xffff_ffff) reader.fail();
  return value as PeerId;
}

function readChoice<T>(reader: ByteReader, choices: readonly T[], otherwise: T): T {
  const choice = choices[reader.byte()];
  if (choice === undefined) reader.fail();
  return choice ?? otherwise;
}

/** Reads a count and then that many items, each of at least `itemBytesMin` bytes. Stops at the first error. */
export function readList<T>(reader: ByteReader, itemBytesMin: number, readItem: () => T): readonly T[] {
  const count = reader.count(itemBytesMin);
  const items: T[] = [];
  for (let index = 0; index < count && !reader.isFailed; index++) items.push(readItem());
  return items;
}
