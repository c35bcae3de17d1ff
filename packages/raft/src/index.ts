export type {
  CommittedEntry,
  MembershipRequest,
  ProposeOutcome,
  RaftConfig,
  RaftEvent,
  RaftNode,
  RaftPeer,
  RaftPorts,
  JoinState,
  RaftStatus,
  SnapshotPiece,
  SnapshotSupport,
  SnapshotTransfer,
  StateInstallation,
  StateMachine,
  StateSnapshot,
} from "./api.ts";
export type { LogIndex, PeerId, Term } from "./core/types.ts";
export { openRaftNode } from "./node/open-raft-node.ts";
export { raftSettings, resolveSettings } from "./node/settings.ts";
export type { RaftSettings, Setting } from "./node/settings.ts";
export { findIdentity, findLostIdentity, restoreIdentity } from "./log-store/identity.ts";
export { openSurvivor } from "./node/membership/survivor.ts";
export type { Survivor } from "./node/membership/survivor.ts";
