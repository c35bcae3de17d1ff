import { create } from "@bufbuild/protobuf";
import { ignoreHoldfastError } from "@holdfast/base";
import { listNodes, nodeIntent } from "@holdfast/domain/cluster";
import { clusterTable } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import { AnnounceLeaderRequestSchema, ChunkRecoveryService } from "@holdfast/proto/chunk/v1/chunk";
import type { RaftNode } from "@holdfast/raft";
import type { Network } from "@holdfast/rpc";
import type { KeyValueStore, Timers } from "@holdfast/runtime";
import type { FleetObserver } from "../../observed/fleet-observer.ts";

/** Most nodes whose connection to the former leader has broken find the new one in this time. */
const delayMs = 150;
const timeoutMs = 2000;

export interface AnnouncerOptions {
  readonly store: KeyValueStore;
  readonly observer: Pick<FleetObserver, "isHeard">;
  readonly raft: Pick<RaftNode, "status" | "addressOf">;
  readonly network: Network;
  readonly timers: Timers;
}

/**
 * Tells the nodes that have not found this new leader where it is. If the former leader has frozen or lost power, they
 * would otherwise wait for a ping to fail, and no chunk could be written until then.
 */
export function announceLeader(options: AnnouncerOptions, isLeading: () => boolean): void {
  const { store, observer, raft, network, timers } = options;
  const tables = readerOf(store);
  const { id, term } = raft.status();
  const request = create(AnnounceLeaderRequestSchema, {
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    term: BigInt(term),
    leaderAddress: raft.addressOf(id) ?? "",
  });
  const nodes = listNodes(tables).filter(({ intent, isDown }) => !isDown && intent !== nodeIntent.removed);
  timers.after(delayMs, () => {
    for (const { nodeId, address } of nodes)
      if (isLeading() && !observer.isHeard(nodeId))
        void network
          .client(ChunkRecoveryService, address)
          .announceLeader(request, { timeoutMs })
          .catch(ignoreHoldfastError);
  });
}
