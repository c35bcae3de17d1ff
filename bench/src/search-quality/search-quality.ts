import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { type EdgeClient, signIn, smallestCluster, startLocalCluster } from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";
import { readCorpus, type CorpusFile } from "./corpus.ts";
import { queries, type Query } from "./queries.ts";

/** A query succeeds if its document is among this many results. */
const resultsSeen = 5;
const goal = 55;

/**
 * Uploads real documents, and counts the queries that find their document. It keeps the downloaded packages in
 * `folder`, and sets the exit code if the count is below the goal.
 */
export async function measureSearchQuality(folder: string): Promise<readonly Measurement[]> {
  const files = await readCorpus(folder);
  const cluster = await startLocalCluster({ flags: smallestCluster });
  try {
    const client = await signIn(cluster.origin);
    await upload(client, files);
    // No query needs the text in images, so the result is the same with and without Tesseract.
    while ((await client.drive.search({ text: "nowhere" })).indexState === IndexState.FILLING) await delay(1000);
    const found = new Set<Query>();
    for (const query of queries) {
      const paths = await pathsFor(client, query.text);
      const position = paths.findIndex((one) => query.wanted.test(one)) + 1;
      if (position > 0) found.add(query);
      console.log(`${position || "-"}  ${query.text}${position > 0 ? "" : `  (found: ${paths.join(", ")})`}`);
    }
    if (found.size < goal) process.exitCode = 1;
    const metrics = await (await fetch(`${cluster.origin}/metrics`)).text();
    const indexBytes = Number(/^holdfast_search_index_bytes\S* (\S+)/m.exec(metrics)?.[1]);
    return [
      ...[...Map.groupBy(queries, ({ kind }) => kind), ["all", queries] as const].map(([kind, some]) => ({
        what: `search quality: ${kind}`,
        value: some.filter((query) => found.has(query)).length,
        unit: `of ${some.length}`,
      })),
      { what: `search quality: index of ${files.length} files`, value: indexBytes / 1e6, unit: "MB" },
    ];
  } finally {
    await cluster.destroy();
  }
}

async function upload(client: EdgeClient, files: readonly CorpusFile[]): Promise<void> {
  const folderIds = new Map([["/", client.rootId]]);
  const folderIdOf = async (folder: string): Promise<bigint> => {
    const known = folderIds.get(folder);
    if (known !== undefined) return known;
    const parentId = await folderIdOf(path.dirname(folder));
    const entryId = (await client.drive.createFolder({ parentId, name: path.basename(folder) })).entry?.entryId ?? 0n;
    folderIds.set(folder, entryId);
    return entryId;
  };
  for (const file of files) {
    const parentId = await folderIdOf(path.dirname(file.path));
    const response = await client.put(path.basename(file.path), file.content, { parentId });
    const body = await response.text();
    if (!response.ok) throw new Error(`HTTP ${response.status}: ${body}`);
  }
}

/** Returns the first results. Like the web app, it asks for similar names if nothing matches. */
async function pathsFor({ drive }: EdgeClient, text: string): Promise<string[]> {
  let { entries } = await drive.search({ text, limit: resultsSeen });
  if (entries.length === 0) ({ entries } = await drive.search({ text, limit: resultsSeen, allowsTypos: true }));
  return entries.map(({ folderPath, entry }) => path.join(folderPath, entry?.name ?? ""));
}
