import { randomBytes } from "node:crypto";
import { waitFor } from "@holdfast/tests-harness";
import type { ChaosClusterOptions } from "../cluster/chaos-cluster.ts";
import { statusOf } from "../leader-of.ts";
import type { EdgeSession } from "../workload/edge-session.ts";

export const parityClasses = ["parity-1", "parity-2"] as const;
export type ParityClass = (typeof parityClasses)[number];

/** Returns the number of parity chunks in each stripe. */
export function parityCountOf(storageClass: ParityClass): number {
  return parityClasses.indexOf(storageClass) + 1;
}

/**
 * Returns a cluster with three nodes for parity-1 and six for parity-2. The masters treat each node as a machine,
 * because it has its own network namespace. Chunks join stripes after two seconds.
 */
export function clusterFor(storageClass: ParityClass) {
  const parityCount = parityCountOf(storageClass);
  const masterFlags = ["--stripe-delay-ms", "2000"];
  return { nodes: 3 * parityCount, replication: parityCount + 1, masterFlags } satisfies ChaosClusterOptions;
}

/** Sets the class of the cluster, and has the existing files converted immediately. Throws `Refused`. */
export async function setStorageClass(session: EdgeSession, storageClass: string): Promise<void> {
  const command = { command: { case: "setStorageClass", value: { storageClass, isImmediate: true } } } as const;
  const request = { requestId: randomBytes(16).toString("hex"), command };
  await session.ask(({ gateway, signal }) => gateway.admin.changeFleet(request, { signal }));
}

/** Sets the class of a new cluster, once all its nodes have joined. */
export async function adoptClass(session: EdgeSession, storageClass: ParityClass): Promise<void> {
  const { nodes } = clusterFor(storageClass);
  await waitFor("all nodes", async () => (await statusOf(session))?.nodes.length === nodes, 90_000);
  await setStorageClass(session, storageClass);
}
