import { fileURLToPath } from "node:url";
import { create } from "@bufbuild/protobuf";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/master";
import { Liveness } from "@holdfast/proto/model/v1/model";
import {
  ada,
  startHttpGateway,
  type HttpGateway,
  type HttpGatewayOptions,
} from "../../gateway/src/testing/http-gateway.ts";
import { createSimulatedNodes } from "../../gateway/src/testing/simulated-nodes.ts";
import { seed } from "./seed-cluster.ts";

export { guest } from "./seed-cluster.ts";
/** The administrator. */
export const seedAccount = ada;

const nodeCount = 4;
const distFolder = fileURLToPath(new URL("../dist", import.meta.url));

/**
 * A real gateway with a real master and four real nodes, all in this process and in memory, with files to look at. It also
 * serves `dist/`, on a free port.
 */
export async function startPageCluster(parts: Pick<HttpGatewayOptions, "thumbnails"> = {}): Promise<HttpGateway> {
  const cluster = await startHttpGateway({
    ...parts,
    nodeCount,
    chunkSizeBytes: 4 * 1024 * 1024,
    createLocalNodes: createSimulatedNodes,
    http: { webDirectory: distFolder },
  });
  // The gateway is ready with fewer nodes, but every node is to get some of the files.
  while ((await countLiveNodes(cluster)) < nodeCount) await cluster.process.timers.sleep(10);
  await seed(cluster);
  return cluster;
}

async function countLiveNodes({ masters, scope }: HttpGateway): Promise<number> {
  const { nodes } = await masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope());
  return nodes.filter(({ liveness, freeBytes }) => liveness === Liveness.LIVE && freeBytes > 0).length;
}
