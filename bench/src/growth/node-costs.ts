import { closeSync, ftruncateSync, mkdirSync, openSync } from "node:fs";
import path from "node:path";
import { ChunkIndex } from "@holdfast/chunkserver";
import { cpuMsOf, memoryOf } from "@holdfast/tests-harness/processes";
import { type Build, thisBuild } from "../versus/holdfast.ts";
import { startServer } from "../versus/store.ts";
import { ensureFixture, type Figures, run, timeoutMs, type Trial } from "./fixture.ts";

const lengthBytes = 4 * 1024 * 1024;
/** Includes the checksums and the footer (docs/reference/formats/chunk-file.md). */
const fileSizeBytes = lengthBytes + 64 * 4 + 128;

/** Measures the start of a node with two replicas for each file, while its folders are in the page cache. */
export async function measureNodeStart({ build, fileCount, folder }: Trial): Promise<Figures> {
  const replicaCount = 2 * fileCount;
  const source = await ensureFixture(path.join(folder, `replicas-${replicaCount}`), async (target) =>
    writeReplicas(target, replicaCount),
  );
  let firstStart: Figures = {};
  const own = await ensureFixture(`${source}-${build.name}`, async (target) => {
    // A node only accepts replicas in a folder that has its identity.
    await startNode(build, target);
    await run("cp", ["-al", path.join(source, "chunks"), path.join(target, "data")]);
    await run("sync");
    firstStart = {
      "first start on legacy file names, processor s": (await startNode(build, target, build === thisBuild)).cpuSeconds,
    };
  });
  const { seconds, cpuSeconds, mebibytes, loadedCount } = await startNode(build, own);
  return {
    replicas: loadedCount,
    "start, s": seconds,
    "start, processor s": cpuSeconds,
    "memory, MiB": mebibytes,
    ...firstStart,
  };
}

/** Writes sparse files with legacy names, which every build accepts. Each run loses a few of them to the scrub. */
function writeReplicas(target: string, count: number): void {
  for (let chunkId = 1; chunkId <= count; chunkId++) {
    const hex = chunkId.toString(16).padStart(16, "0");
    const folder = `${target}/chunks/${hex.slice(10, 12)}/${hex.slice(12, 14)}`;
    if (chunkId === 1 || chunkId % 256 === 0) mkdirSync(folder, { recursive: true });
    const file = openSync(`${folder}/${hex}.1`, "w");
    ftruncateSync(file, fileSizeBytes);
    closeSync(file);
  }
}

async function startNode({ checkout }: Build, folder: string, awaitsRenaming = false) {
  await using cleanup = new AsyncDisposableStack();
  const command = [
    // The launcher passes this option in the same way. On the command line, it would turn the bundles off.
    "env",
    `NODE_OPTIONS=--import=${checkout}/tools/bundles.mjs`,
    `${checkout}/node_modules/nodejs/bin/node`,
    `${checkout}/packages/chunkserver/src/main.ts`,
  ];
  const flags = ["--data", "data", "--masters", "127.0.0.1:1", "--trusted-network"];
  const startedAtMs = performance.now();
  const node = await startServer({ folder, cleanup, timeoutMs }, [...command, ...flags]);
  await node.until("its start", (output) => output.includes("chunkserver.started"));
  const cost = {
    seconds: (performance.now() - startedAtMs) / 1000,
    cpuSeconds: cpuMsOf([node.pid]) / 1000,
    mebibytes: memoryOf([node.pid]).mebibytes,
    loadedCount: Number(/"chunkCount":(\d+)/.exec(node.output())?.[1]),
  };
  if (awaitsRenaming) await node.until("the renaming", (output) => output.includes("chunkserver.files_renamed"));
  return cost;
}

/** Measures the longest steps of this build's inventory in memory, in processor time of the main thread. */
export async function measureIndex({ fileCount }: Trial): Promise<Figures> {
  const index = new ChunkIndex();
  const addFolder = (): void => {
    for (let count = 0; count < 256; count++) index.add({ chunkId: index.count + 1, generation: 1, lengthBytes });
  };
  const bytesBefore = process.memoryUsage.rss();
  let addingMs = 0;
  while (index.count < 40 * Math.min(fileCount, 1e6)) addingMs = Math.max(addingMs, threadMsOf(addFolder));
  const mebibytes = (process.memoryUsage.rss() - bytesBefore) / 2 ** 20;
  const partCount = Math.ceil(index.count / 256 / 2000);
  const scansMs = [0, 128, 255].map((bucket) =>
    threadMsOf(() => [...index.listBucket(bucket, { part: 0, partCount })]),
  );
  return {
    replicas: index.count,
    "longest step while loading, ms": addingMs,
    "longest step of a listing, ms": Math.max(...scansMs),
    "memory, MiB": mebibytes,
  };
}

function threadMsOf(work: () => unknown): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}
