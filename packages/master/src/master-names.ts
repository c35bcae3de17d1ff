import type { RaftNode } from "@holdfast/raft";
import type { MasterConfig, MasterPeer } from "./config.ts";
import type { PeerMaster } from "./services/master-list.ts";

/** Returns the voters and learners, ordered by id. A master that has not joined yet returns its configured peers. */
export function listMembers(config: MasterConfig, raft: RaftNode): readonly MasterPeer[] {
  const { voters, learners } = raft.status();
  if (voters.length === 0) return config.peers;
  return [...voters, ...learners]
    .toSorted((left, right) => left - right)
    .map((id) => ({ id, address: raft.addressOf(id) ?? "" }))
    .filter(({ address }) => address !== "");
}

/** Returns the names of this master and its peers, as the Admin pages show them. */
export function masterNames(
  config: MasterConfig,
  raft: RaftNode,
): { readonly self: PeerMaster; readonly peers: () => readonly PeerMaster[] } {
  const { id, name, listen } = config;
  return {
    self: { id, name, address: config.peers.find((peer) => peer.id === id)?.address ?? listen },
    peers: () =>
      listMembers(config, raft)
        .filter((peer) => peer.id !== id)
        .map((peer) => ({ ...peer, name: `master-${peer.id}` })),
  };
}
