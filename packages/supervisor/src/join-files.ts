import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, ignoringCodes, nodeFolderNames, parseObject } from "@holdfast/base";
import { writeFileDurably } from "@holdfast/runtime/node";

/** Join secrets and identities of this machine's chunkservers (docs/reference/formats/data-directory.md). */
export interface JoinFiles {
  /** Durably stores the secret of a join token for a new node. */
  keep(name: string, joinSecret: string): Promise<void>;
  /**
   * Returns the path of the file with the secret that a node should start with. A node uses its own join token until it
   * has joined. The token's file is then deleted, and the node uses the cluster's join secret.
   */
  secretFileOf(name: string): Promise<string>;
  /** The node's id in the cluster; 0 if it has not joined or its directory cannot be read. */
  nodeIdOf(name: string): Promise<number>;
}

const suffix = ".join";

/** Returns the name of the node that a file or folder in the data directory belongs to. */
export function nodeNameOf(fileName: string): string {
  return fileName.endsWith(suffix) ? fileName.slice(0, -suffix.length) : fileName;
}

/**
 * Manages the join files in a data directory. `joinSecretFile` contains the cluster's join secret, which every node of
 * this machine may use.
 */
export function createJoinFiles(dataPath: string, joinSecretFile: string): JoinFiles {
  // A node's token is not stored in the `run` folder, because that folder may be deleted. If a replacement node lost
  // its token, it would join as an additional node instead of replacing the old one.
  const ownFileOf = (name: string): string => path.join(dataPath, `${name}${suffix}`);
  const nodeIdOf = (name: string): Promise<number> => readNodeId(dataPath, name);
  return {
    nodeIdOf,
    keep: (name, joinSecret) => writeFileDurably(ownFileOf(name), `${joinSecret}\n`),
    async secretFileOf(name) {
      const ownFile = ownFileOf(name);
      if ((await readFile(ownFile).catch(ignoringCodes("ENOENT"))) === undefined) return joinSecretFile;
      if ((await nodeIdOf(name)) === 0) return ownFile;
      await rm(ownFile, { force: true });
      return joinSecretFile;
    },
  };
}

/** The id of the node in a folder of the data directory; 0 if it has not joined. */
export async function readNodeId(dataPath: string, name: string): Promise<number> {
  return (await readJoinedNode(dataPath, name))?.nodeId ?? 0;
}

/** The identity of the node in a folder of the data directory; undefined if it has not joined. */
export async function readJoinedNode(
  dataPath: string,
  name: string,
): Promise<{ readonly nodeId: number; readonly nodeUuid: string } | undefined> {
  // An unreadable folder must not affect other nodes. The node's own process reports the problem.
  const text = await readFile(path.join(dataPath, name, nodeFolderNames.identity), "utf8").catch(ignoreSystemError);
  const { nodeId, nodeUuid } = parseObject(text ?? "") ?? {};
  return typeof nodeId === "number" && Number.isSafeInteger(nodeId) && nodeId > 0
    ? { nodeId, nodeUuid: String(nodeUuid) }
    : undefined;
}
