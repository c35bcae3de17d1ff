import { create } from "@bufbuild/protobuf";
import { nodeActor, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { CommandService, ExecuteRequestSchema } from "@holdfast/proto/master/v1/commands";
import type { Network } from "@holdfast/rpc";
import type { Random } from "@holdfast/runtime";

const answerTimeoutMs = 5000;

/** A replica whose own checksums match but whose digest differs from the one in the log. */
export interface BadSource {
  readonly chunkId: number;
  readonly nodeId: number;
}

export interface BadSourceReporterOptions {
  readonly network: Network;
  readonly random: Random;
  readonly logger: Logger;
  readonly nodeId: () => number;
  /** Undefined while no leader has accepted this node. */
  readonly leaderAddress: () => string | undefined;
}

/**
 * Returns a function that reports a bad replica to the leader. The function does not wait for an answer or retry,
 * because the next reader of the replica will send another report. The masters never delete the last healthy replica
 * because of such a report.
 */
export function createBadSourceReporter(options: BadSourceReporterOptions): (bad: BadSource) => void {
  const { network, random, logger, nodeId, leaderAddress } = options;
  return (bad) => {
    const address = leaderAddress();
    if (address === undefined) return;
    const value = { chunkId: BigInt(bad.chunkId), nodeId: bad.nodeId, reason: "corrupt" };
    const request = create(ExecuteRequestSchema, {
      requestId: toHex(random.bytes(16)),
      actor: nodeActor(nodeId()),
      command: { command: { case: "reportBadReplica", value } },
    });
    network
      .client(CommandService, address)
      .execute(request, { timeoutMs: answerTimeoutMs })
      .catch((error: unknown) => logger.info("chunkserver.bad_source_not_reported", { ...bad, reason: String(error) }));
  };
}
