/** Compares Holdfast's S3 API with SeaweedFS, MinIO and Holdfast's own HTTP API, in alternating turns. */
import path from "node:path";
import { Connection } from "../versus/connection.ts";
import { startHoldfastS3 } from "../versus/holdfast.ts";
import { startMinioS3, startSeaweedS3 } from "../versus/peers.ts";
import { rateOf, rowsOf, type Runs } from "../versus/results.ts";
import { makeScratchFolder, requireRoom, type Store, type StoredFile } from "../versus/store.ts";
import { conditions, detailTable, summaryTable } from "../versus/tables.ts";
import { runByTurns, type StoreRun } from "../versus/turns.ts";
import { captionOf, type VersusOptions } from "../versus/versus.ts";
import { expectSame, newContent, newName, type Workload } from "../versus/workloads.ts";
import { createBucket, inParts, type LargeUploader, largeWorkload, smallWorkloads } from "./workloads.ts";

/** The total number of bytes that all stores write during a run, plus a margin. */
const writtenBytesMax = 17e9;

/** Prints the results as Markdown. Each run has new stores. */
export async function measureS3(options: VersusOptions): Promise<void> {
  const { weed, minio, scale, pattern } = options;
  if (options.hasHosts) throw new Error('"s3" does not take --hosts');
  const largeBytes = Math.ceil(1024 * scale) * 2 ** 20;
  const isChosen = ({ what }: Workload<never>): boolean => pattern.test(what);
  const [small, large] = [smallWorkloads(scale).filter(isChosen), [largeWorkload(largeBytes)].filter(isChosen)];
  if (small.length + large.length === 0) throw new Error("--workloads matches none of: GET; HEAD; list; PUT; 1 GiB up");
  const smallRuns: (readonly StoreRun[])[] = [];
  const largeRuns: (readonly StoreRun[])[] = [];
  for (let number = 1; number <= options.runCount; number++) {
    console.error(`run ${number} of ${options.runCount}: starting the stores ...`);
    await requireRoom(writtenBytesMax * scale * (large.length > 0 ? 1 : 0.2));
    await using cleanup = new AsyncDisposableStack();
    const folder = await makeScratchFolder(cleanup);
    const { s3, own } = await startHoldfastS3(options, { folder: path.join(folder, "holdfast"), cleanup });
    await createBucket(s3);
    if (small.length > 0) {
      await using peersCleanup = new AsyncDisposableStack();
      const placeOf = (name: string) => ({ folder: path.join(folder, name), cleanup: peersCleanup });
      const peers = [
        ...(weed === undefined ? [] : [await startSeaweedS3(weed, placeOf("weed"))]),
        ...(minio === undefined ? [] : [await startMinioS3(minio, placeOf("minio"))]),
      ];
      for (const peer of peers) await createBucket(peer);
      smallRuns.push(await runByTurns([s3, ...peers], small, 0));
    }
    if (large.length > 0)
      largeRuns.push(await runByTurns([inParts(s3, largeBytes), inOnePiece(own, largeBytes)], large, 0));
  }
  console.log(`\n${[captionOf(options), ...tablesOf(smallRuns, small), ...tablesOf(largeRuns, large)].join("\n\n")}`);
}

function inOnePiece(store: Store, sizeBytes: number): LargeUploader {
  let last: StoredFile | undefined;
  return {
    ...store,
    name: "the own HTTP route",
    description: "one PUT",
    upload: async (connection) => (last = await store.upload(connection, "", newName(), newContent(sizeBytes))),
    async verify() {
      using connection = await Connection.open(store.origin);
      expectSame(last && (await store.lookUp(connection, last)), sizeBytes);
    },
  };
}

function tablesOf(runs: Runs, workloads: readonly Workload<never>[]): readonly string[] {
  const rows = rowsOf(runs, workloads.map(rateOf));
  return rows.length === 0 ? [] : [summaryTable(runs, rows), detailTable(runs, rows), conditions(runs)];
}
