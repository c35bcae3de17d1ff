import { createHash, timingSafeEqual } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  ListNodesResponseSchema,
  LocalProcessSchema,
  StartNodeResponseSchema,
  StopNodeResponseSchema,
} from "@holdfast/proto/supervisor/v1/supervisor";
import type { LocalNodesService } from "@holdfast/proto/supervisor/v1/supervisor";
import type { ServiceHandlers } from "@holdfast/rpc";
import type { JoinFiles } from "../join-files.ts";
import type { LocalNodes } from "./local-nodes.ts";

/**
 * Handlers for starting and stopping chunkservers. Only a caller with the secret from the run directory, which is this
 * machine's gateway, may use them.
 */
export function createLocalNodesService(
  nodes: Pick<LocalNodes, "list" | "start" | "stop">,
  { secret, nodeIdOf }: { readonly secret: string; readonly nodeIdOf: JoinFiles["nodeIdOf"] },
): ServiceHandlers<typeof LocalNodesService> {
  const secretSha256 = sha256(secret);
  const requireSecret = (presented: string): void => {
    if (timingSafeEqual(sha256(presented), secretSha256)) return;
    throw new HoldfastError("denied", "The supervisor's secret is incorrect. Nothing was changed.");
  };
  return {
    async listNodes(request) {
      requireSecret(request.secret);
      const processes = nodes
        .list()
        .map(async (node) => create(LocalProcessSchema, { ...node, nodeId: await nodeIdOf(node.name) }));
      return create(ListNodesResponseSchema, { nodes: await Promise.all(processes) });
    },
    async startNode(request) {
      requireSecret(request.secret);
      return create(StartNodeResponseSchema, { name: await nodes.start(request.name, request.joinSecret) });
    },
    async stopNode(request) {
      requireSecret(request.secret);
      await nodes.stop(request.name);
      return create(StopNodeResponseSchema, {});
    },
  };
}

function sha256(text: string): Uint8Array {
  return createHash("sha256").update(text, "utf8").digest();
}
