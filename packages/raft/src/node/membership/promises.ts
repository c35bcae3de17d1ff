import { ByteReader, ByteWriter, toHex } from "@holdfast/base";
import type { EntryId } from "../../core/log/entries.ts";
import type { Message } from "../../core/messages.ts";
import type { LogIndex, PeerId } from "../../core/types.ts";
import { readFlag, readList, readPeer } from "../../transport/entry-codec.ts";
import { bytesOfHex } from "../../transport/hello-codec.ts";
import { isOfLeader, type PeerHello } from "../../transport/transport.ts";

interface Promises {
  readonly incarnation: string;
  /**
   * The highest term in which the member has acknowledged entries or been the leader. `ackIndex` is the last entry that
   * the member had on disk in that term.
   */
  ackTerm: number;
  ackIndex: number;
  /** The highest term in which the member voted for this node. */
  voteTerm: number;
  /** Whether the member's folder was new when this node founded the group. */
  isCofounder: boolean;
}

const formatVersion = 2;
/**
 * The minimum encoded size of one member's promises. The peer id, the length of the folder id, two terms and an index
 * each take at least one byte. Format version 2 added a flag.
 */
const promisesBytesMin = 5;
/** How many processes are remembered for each member. Messages from older processes are no longer in transit. */
const processesMax = 16;

/** Promises are written after this time at the latest, if no other write includes them. */
export const promisesKeptMs = 250;

/**
 * The minimum time between two log writes that include promises. The delay does not hide a rollback, because any backup
 * of a member's folder is older than this interval by the time it is restored.
 */
const writeIntervalMsMin = 50;

/**
 * Remembers the other members' promises, which are their votes and acknowledgements. A member makes each promise
 * durable before sending it. A member that restarts without some of its promises must therefore be using an old copy of
 * its folder, or have lost data on disk. This node stores the promises in its own log, so that they survive a restart.
 */
export class PromiseMemory {
  readonly #self: PeerId;
  readonly #promises = new Map<PeerId, Promises>();
  /**
   * The results of `hasLostPromises`, by member and process id. They are cached so that each process is checked once.
   */
  readonly #verdicts = new Map<PeerId, Map<string, boolean>>();
  #isChanged = false;
  /**
   * True if a member has reached a later term than the stored promises show. The new term must be stored soon, or a
   * crash would leave this node unable to detect that the member had lost that term.
   */
  #isUrgent = false;
  #takenMs = Number.NEGATIVE_INFINITY;

  constructor(self: PeerId, stored?: Uint8Array) {
    this.#self = self;
    for (const [peer, promises] of decode(stored ?? new Uint8Array())) this.#promises.set(peer, promises);
  }

  /** Records the promises in a message. Any message from a leader shows that the leader has stored its term on disk. */
  note(message: Message, incarnation: string): void {
    if (message.kind === "appendResponse") {
      if (message.hint !== undefined) return;
      this.noteHeld(message.from, incarnation, message);
    } else if (message.kind === "voteResponse" && !message.isPreVote && !message.isRejected) {
      const promises = this.#of(message.from, incarnation);
      if (message.term <= promises.voteTerm) return;
      promises.voteTerm = message.term;
      this.#isChanged = true;
      this.#isUrgent = true;
    } else if (isOfLeader(message)) {
      this.noteHeld(message.from, incarnation, { term: message.term, index: 0 as LogIndex });
    }
  }

  /**
   * Records that the member has stored entries up to this position. A follower reports its position in
   * acknowledgements, and a leader reports it along with its heartbeats.
   */
  noteHeld(peer: PeerId, incarnation: string, { term, index }: EntryId): void {
    const promises = this.#of(peer, incarnation);
    if (term < promises.ackTerm || (term === promises.ackTerm && index <= promises.ackIndex)) return;
    if (term > promises.ackTerm) this.#isUrgent = true;
    promises.ackTerm = term;
    promises.ackIndex = index;
    this.#isChanged = true;
  }

  /** Records that this folder was new when this node founded the group. */
  noteCofounder(peer: PeerId, incarnation: string): void {
    this.#of(peer, incarnation).isCofounder = true;
    this.#isChanged = true;
  }

  /** The folder ids recorded by `noteCofounder`, if their members still use them. */
  get cofounders(): ReadonlyMap<PeerId, string> {
    const known = [...this.#promises].filter(([, { isCofounder }]) => isCofounder);
    return new Map(known.map(([peer, { incarnation }]) => [peer, incarnation]));
  }

  /**
   * Whether a member's hello shows that the member has lost votes or acknowledged entries. Only the first hello from
   * each process is checked, because a running process cannot lose anything, and a late hello from an old stream may be
   * outdated.
   */
  hasLostPromises(peer: PeerId, hello: PeerHello): boolean {
    const verdicts = this.#verdicts.get(peer) ?? new Map<string, boolean>();
    const known = hello.life === "" ? undefined : verdicts.get(hello.life);
    if (known !== undefined) return known;
    const promises = this.#promises.get(peer);
    const verdict = promises?.incarnation === hello.incarnation && lacksPromised(hello, promises, this.#self);
    verdicts.set(hello.life, verdict);
    const [oldest] = verdicts.keys();
    if (verdicts.size > processesMax && oldest !== undefined) verdicts.delete(oldest);
    this.#verdicts.set(peer, verdicts);
    return verdict;
  }

  /**
   * Returns the promises to include in the next log write. A new term is included immediately, and other changes at
   * most once every `writeIntervalMsMin`.
   */
  takeDue(nowMs: number): Uint8Array | undefined {
    if (nowMs - this.#takenMs < writeIntervalMsMin && !this.#isUrgent) return undefined;
    this.#takenMs = nowMs;
    return this.takeChanged();
  }

  /** Whether the promises have changed since they were last taken for writing. */
  get isChanged(): boolean {
    return this.#isChanged;
  }

  /** Returns all promises for writing, or undefined if they have not changed since the last time. */
  takeChanged(): Uint8Array | undefined {
    if (!this.#isChanged) return undefined;
    this.#isChanged = false;
    this.#isUrgent = false;
    return encode(this.#promises);
  }

  #of(peer: PeerId, incarnation: string): Promises {
    let promises = this.#promises.get(peer);
    if (promises?.incarnation !== incarnation) {
      promises = { incarnation, ackTerm: 0, ackIndex: 0, voteTerm: 0, isCofounder: false };
      this.#promises.set(peer, promises);
    }
    return promises;
  }
}

/** Whether these stored promises have a newer format. */
export function arePromisesNewer(bytes: Uint8Array): boolean {
  return (bytes[0] ?? 0) > formatVersion;
}

function lacksPromised(hello: PeerHello, { ackTerm, ackIndex, voteTerm }: Promises, self: PeerId): boolean {
  if (hello.durableTerm < Math.max(ackTerm, voteTerm)) return true;
  if (hello.durableTerm === ackTerm && hello.durableIndex < ackIndex) return true;
  return voteTerm > 0 && hello.durableTerm === voteTerm && hello.durableVote !== self;
}

function encode(all: ReadonlyMap<PeerId, Promises>): Uint8Array {
  const writer = new ByteWriter(16 + 48 * all.size);
  writer.byte(formatVersion);
  writer.varint(all.size);
  for (const [peer, promises] of [...all].sort(([left], [right]) => left - right)) {
    writer.varint(peer);
    writer.sized(bytesOfHex(promises.incarnation));
    writer.varint(promises.ackTerm);
    writer.varint(promises.ackIndex);
    writer.varint(promises.voteTerm);
    writer.byte(promises.isCofounder ? 1 : 0);
  }
  return writer.finish();
}

/** Decodes promises of this format version or the first one. Returns nothing for other bytes. */
function decode(bytes: Uint8Array): readonly (readonly [PeerId, Promises])[] {
  const reader = new ByteReader(bytes);
  const version = bytes.length === 0 ? 0 : reader.byte();
  if (version < 1 || version > formatVersion) return [];
  const found = readList(reader, promisesBytesMin, () => {
    const peer = readPeer(reader);
    const incarnation = toHex(reader.sized());
    const [ackTerm, ackIndex, voteTerm] = [reader.varint(), reader.varint(), reader.varint()];
    const isCofounder = version > 1 && readFlag(reader);
    return [peer, { incarnation, ackTerm, ackIndex, voteTerm, isCofounder }] as const;
  });
  return reader.isComplete ? found : [];
}
