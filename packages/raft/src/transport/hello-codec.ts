import { create } from "@bufbuild/protobuf";
import { fromHex, must, toHex } from "@holdfast/base";
import { CofounderSchema, Standing as WirePeerStatus, type Cofounder } from "@holdfast/proto/raft/v1/raft";
import type { PeerId } from "../core/types.ts";
import type { PeerStatus } from "./transport.ts";

const wirePeerStatuses: Readonly<Record<PeerStatus, WirePeerStatus>> = {
  member: WirePeerStatus.MEMBER,
  stranger: WirePeerStatus.STRANGER,
  rolledBack: WirePeerStatus.ROLLED_BACK,
};

/** Converts a peer status to its wire value. */
export function peerStatusToWire(peerStatus: PeerStatus): WirePeerStatus {
  return wirePeerStatuses[peerStatus];
}

/** Converts a wire value to a peer status. Undefined when it is missing or unknown. */
export function peerStatusFromWire(wire: WirePeerStatus): PeerStatus | undefined {
  if (wire === WirePeerStatus.MEMBER) return "member";
  if (wire === WirePeerStatus.STRANGER) return "stranger";
  return wire === WirePeerStatus.ROLLED_BACK ? "rolledBack" : undefined;
}

/** Converts the founders' folder ids to their message. */
export function cofoundersToWire(cofounders: ReadonlyMap<PeerId, string>): Cofounder[] {
  return [...cofounders].map(([member, incarnation]) =>
    create(CofounderSchema, { member, incarnation: bytesOfHex(incarnation) }),
  );
}

/** Converts the message to the founders' folder ids. */
export function cofoundersFromWire(wire: readonly Cofounder[]): ReadonlyMap<PeerId, string> {
  return new Map(wire.map(({ member, incarnation }) => [member as PeerId, toHex(incarnation)]));
}

/** Converts an id back to bytes. Ids are held as hex strings so that they are easy to compare. */
export function bytesOfHex(hex: string): Uint8Array {
  return must(fromHex(hex), "hex digits come in pairs");
}
