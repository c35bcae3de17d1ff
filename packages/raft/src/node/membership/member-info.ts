import { ByteReader, ByteWriter, toHex } from "@holdfast/base";
import type { Entry, SnapshotMeta } from "../../core/log/entries.ts";
import { nobody, type LogIndex, type PeerId } from "../../core/types.ts";
import { readFlag, readList, readPeer } from "../../transport/entry-codec.ts";
import { bytesOfHex } from "../../transport/hello-codec.ts";

/** The information that the log holds about a member, apart from its role. */
export interface MemberInfo {
  readonly peer: PeerId;
  /** The host:port at which the other members can reach this member. If it is empty, the configured address is used. */
  readonly address: string;
  /** The id of the member's log folder as 32 hex digits, or "" if the leader has not registered the folder yet. */
  readonly incarnation: string;
  /** Whether this learner should become a voter once it has caught up with the leader. */
  readonly isVoterWanted: boolean;
  /** The member to remove when this member gets its vote, or 0 for none. */
  readonly replaces: PeerId;
}

export type MemberInfoMap = ReadonlyMap<PeerId, MemberInfo>;

const formatVersion = 1;
/** The minimum encoded size of one member's info. Each of its five fields takes at least one byte. */
const infoBytesMin = 5;

/** Encodes info for a configuration entry or the start of the log. */
export function encodeMemberInfo(infos: Iterable<MemberInfo>): Uint8Array {
  const list = [...infos].sort((left, right) => left.peer - right.peer);
  const writer = new ByteWriter(64 + 64 * list.length);
  writer.byte(formatVersion);
  writer.varint(list.length);
  for (const info of list) {
    writer.varint(info.peer);
    writer.sized(new TextEncoder().encode(info.address));
    writer.sized(bytesOfHex(info.incarnation));
    writer.byte(info.isVoterWanted ? 1 : 0);
    writer.varint(info.replaces);
  }
  return writer.finish();
}

/** Whether this info has a newer format. */
export function isMemberInfoNewer(bytes: Uint8Array): boolean {
  return (bytes[0] ?? 0) > formatVersion;
}

/**
 * Decodes the output of `encodeMemberInfo`. Returns an empty list for other bytes, because a configuration entry does
 * not have to contain member info.
 */
export function decodeMemberInfo(bytes: Uint8Array): readonly MemberInfo[] {
  const reader = new ByteReader(bytes);
  if (bytes.length === 0 || reader.byte() !== formatVersion) return [];
  const infos = readList(reader, infoBytesMin, () => ({
    peer: readPeer(reader),
    address: new TextDecoder().decode(reader.sized()),
    incarnation: toHex(reader.sized()),
    isVoterWanted: readFlag(reader),
    replaces: readPeer(reader),
  }));
  return reader.isComplete ? infos : [];
}

/** The member info at every index, computed from the start of the log and the applied configuration entries. */
export class MemberInfoHistory {
  /** In ascending order. The first element belongs to the start of the log. */
  #history: { readonly index: LogIndex; readonly memberInfo: MemberInfoMap }[] = [];
  /**
   * The latest member info, copied from the last element of `#history`. Every read needs it, and looking it up each
   * time made V8 14 deoptimise the code repeatedly.
   */
  #current: MemberInfoMap = new Map();

  constructor(start: SnapshotMeta) {
    this.restart(start);
  }

  /** The latest info. */
  get current(): MemberInfoMap {
    return this.#current;
  }

  /** The info at an applied index. */
  at(index: LogIndex): MemberInfoMap {
    return this.#history.findLast((known) => known.index <= index)?.memberInfo ?? new Map();
  }

  /** Processes an applied entry. Returns whether the info changed. */
  take(entry: Entry): boolean {
    if (entry.payload.kind !== "configuration" || entry.index <= (this.#history.at(-1)?.index ?? 0)) return false;
    const { change } = entry.payload;
    const memberInfo = new Map(this.current);
    for (const info of decodeMemberInfo(change.context)) memberInfo.set(info.peer, info);
    for (const { action, peer } of change.steps) {
      const info = memberInfo.get(peer);
      if (action === "remove") memberInfo.delete(peer);
      // The learner is now a voter, so it no longer waits for a vote or for another member's removal.
      else if (action === "addVoter" && info !== undefined)
        memberInfo.set(peer, { ...info, isVoterWanted: false, replaces: nobody });
    }
    this.#history.push({ index: entry.index, memberInfo });
    this.#current = memberInfo;
    return true;
  }

  /** Computes everything again from the start of the log and these applied entries. */
  rederive(entries: readonly Entry[]): void {
    this.#history = this.#history.slice(0, 1);
    this.#current = this.at(Infinity as LogIndex);
    for (const entry of entries) this.take(entry);
  }

  /** Starts the history again at a snapshot that has replaced the log. */
  restart(start: SnapshotMeta): void {
    this.#current = memberInfoOf(start);
    this.#history = [{ index: start.index, memberInfo: this.#current }];
  }

  /** Returns the new start of the log with the info at its index, and deletes older info. */
  compact(start: SnapshotMeta): SnapshotMeta {
    const memberInfo = this.at(start.index);
    this.#history = [{ index: start.index, memberInfo }, ...this.#history.filter(({ index }) => index > start.index)];
    return this.describe(start);
  }

  /** Returns the snapshot metadata with the member info at its index added as `context`. */
  describe(meta: SnapshotMeta): SnapshotMeta {
    return { ...meta, context: encodeMemberInfo(this.at(meta.index).values()) };
  }
}

function memberInfoOf(start: SnapshotMeta): MemberInfoMap {
  return new Map(decodeMemberInfo(start.context ?? new Uint8Array(0)).map((info) => [info.peer, info]));
}
