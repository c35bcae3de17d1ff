import type { Logger } from "@holdfast/observability";
import type { Master } from "@holdfast/proto/model/v1/model";
import type { PeerId, RaftNode } from "@holdfast/raft";
import { untilWoken } from "@holdfast/runtime";
import type { Controller } from "./controller.ts";

export interface FullDiskControllerOptions {
  readonly raft: Pick<RaftNode, "status" | "transferLeadership">;
  /** Asks all masters. */
  readonly masters: () => Promise<readonly Master[]>;
  /** Whether this master's disk is nearly full. */
  readonly isDiskLow: () => boolean;
  readonly logger: Logger;
}

/** A leader whose disk is nearly full refuses uploads for the whole cluster. So it hands over to a voter that has room. */
export function createFullDiskController({ raft, masters, isDiskLow, logger }: FullDiskControllerOptions): Controller {
  return {
    name: "full disk",
    intervalMs: 2000,
    step: async () => {
      if (!isDiskLow()) return untilWoken;
      const all = await masters();
      const { id, voters } = raft.status();
      const ownDisk = all.find(({ masterId }) => masterId === id)?.fileSystemId ?? "";
      // A master on the same disk may not have noticed yet.
      const successor = all.find(
        ({ masterId, hasDiskRoom, fileSystemId }) =>
          hasDiskRoom &&
          masterId !== id &&
          voters.includes(masterId as PeerId) &&
          (ownDisk === "" || fileSystemId !== ownDisk),
      );
      if (successor === undefined) return 0;
      logger.warn("master.handing_over", { reason: "disk nearly full", to: successor.masterId });
      await raft.transferLeadership(successor.masterId as PeerId);
      return 0;
    },
  };
}
