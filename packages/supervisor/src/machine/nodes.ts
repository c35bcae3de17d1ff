import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames } from "@holdfast/base";
import type { CertificateAuthority } from "@holdfast/trust";
import { createJoinFiles, nodeNameOf, readJoinedNode, readNodeId } from "../join-files.ts";
import { openLocalNodesFile } from "../local-nodes/local-nodes-file.ts";
import { listenForGateway } from "../local-nodes/local-nodes-listener.ts";
import { LocalNodes } from "../local-nodes/local-nodes.ts";
import { plannedNodeNames, planNode, portNamesOf } from "../plan.ts";
import type { Supervised } from "../processes/supervised-process.ts";
import { writeSecretFile } from "../secret-file.ts";
import { stopGraceMs, type FixedShape, type Roles, type RolesOptions } from "./roles.ts";

/**
 * Prepares this machine's nodes without starting them. The first node joins with the machine's join token, if there is
 * one.
 */
export async function openNodes(
  count: number,
  tokenSecret: string,
  { roles, fixed: { dataPath }, make, portRegistry }: Omit<RolesOptions, "report"> & { readonly roles: Roles },
): Promise<{ readonly nodes: LocalNodes; readonly nodeProcesses: ReadonlyMap<string, Supervised> }> {
  const joinFiles = createJoinFiles(dataPath, path.join(dataPath, dataFolderNames.joinSecret));
  if (tokenSecret !== "" && (await joinFiles.nodeIdOf("node-1")) === 0) await joinFiles.keep("node-1", tokenSecret);
  const nodeProcesses = new Map<string, Supervised>();
  const nodes = new LocalNodes({
    plannedNames: plannedNodeNames(count),
    takenNames: (await readdir(dataPath)).filter((name) => name.startsWith("node-")).map(nodeNameOf),
    file: await openLocalNodesFile(path.join(dataPath, "local-nodes.json")),
    saveJoinSecret: (name, joinSecret) => joinFiles.keep(name, joinSecret),
    makeProcess: async (name) => {
      const file = await joinFiles.secretFileOf(name);
      const ports = await portRegistry.take(portNamesOf(name));
      const supervised = make(() =>
        planNode({ ...roles.shape, joinSecretFile: existsSync(file) ? file : "" }, name, ports),
      );
      nodeProcesses.set(name, supervised);
      return {
        get state() {
          return supervised.state;
        },
        get pid() {
          return supervised.pid;
        },
        start: () => supervised.start(),
        stop: () => {
          nodeProcesses.delete(name);
          return supervised.stop(stopGraceMs);
        },
      };
    },
  });
  return { nodes, nodeProcesses };
}

/** Lets this machine's gateway start and stop its nodes. Returns a function that closes the listener. */
export async function serveLocalNodes(
  nodes: LocalNodes,
  authority: CertificateAuthority,
  { dataPath, clusterId, supervisorAddress, supervisorSecretFile }: FixedShape,
): Promise<() => Promise<void>> {
  const secret = await writeSecretFile(supervisorSecretFile);
  const nodeIdOf = (name: string): Promise<number> => readNodeId(dataPath, name);
  const listener = await listenForGateway(supervisorAddress, { nodes, secret, nodeIdOf, authority, clusterId });
  return () => listener.close();
}

/**
 * Stops the local nodes that have been removed from the cluster. Only the first machine does this, because nothing can
 * start a stopped node on another machine, and its administrator may empty the node's folder to let it join again.
 */
export async function stopRemovedNodes(
  nodeUuids: readonly string[],
  parts: {
    readonly dataPath: string;
    readonly nodes: LocalNodes;
    readonly roles: Roles;
    readonly report: (line: string) => void;
  },
): Promise<void> {
  const { dataPath, nodes, roles, report } = parts;
  if (!roles.state.isFirst) return;
  for (const name of nodes.startedNames) {
    if (!nodeUuids.includes((await readJoinedNode(dataPath, name))?.nodeUuid ?? "")) continue;
    await nodes.stop(name);
    report(
      `The node in ${path.join(dataPath, name)} was removed from the cluster and stopped. You can delete that folder.`,
    );
  }
}
