import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import type { ChunkIdentity, ChunkResult, Snapshot } from "@holdfast/offsite";
import type { WriteChunkRequest } from "@holdfast/proto/chunk/v1/chunk";
import {
  ClusterRestoreProgressSchema,
  MissingChunkSchema,
  type ConfirmRestoredChunksRequest,
} from "@holdfast/proto/recovery/v1/cluster_restore";
import { expect, test } from "vitest";
import { RestoreJob, type RestoreJobOptions } from "./restore-job.ts";

const chunkIds = [1, 2, 3];

/** A leader, one node and a backup in memory. Chunk N consists of N bytes with the value N. */
class Scene {
  readonly stored = new Map<number, readonly number[]>();
  readonly confirmed = new Set<number>();
  readonly damaged = new Set<number>();
  /** The chunks whose only replica is on an offline node. */
  readonly away = new Set<number>();
  /** The chunks that were confirmed when the restore was ended. */
  confirmedAtEnd: readonly number[] | undefined;
  snapshotIds = ["snapshot"];
  stepCount = 0;
  chunkIds = chunkIds;
  /** The contents that the backup has provided. */
  readonly provided: Uint8Array[] = [];
  /** Only the first of these nodes answers. */
  nodeIds = [1];
  /** Runs before and after each call to the leader, the node or the backup, and may throw. */
  onStep = (): void => undefined;

  run() {
    return this.createJob().run();
  }

  createJob() {
    const never = () => ({ cancel: () => undefined });
    const options = {
      clusterId: "c",
      chunkSizeBytes: 1024,
      machineName: "attic",
      signal: new AbortController().signal,
      clock: { monotonicMs: () => 0 },
      timers: { after: never, every: never, sleep: async () => undefined },
      random: { fraction: () => 0, bytes: (length: number) => new Uint8Array(length) },
      leader: { call: (_service: unknown, call: (client: object) => object) => this.#step(() => call(this.#leader)) },
      network: { client: () => ({ writeChunk: (frames: AsyncIterable<WriteChunkRequest>) => this.#write(frames) }) },
      openBackup: () => this.#step(() => ({ repository: this.#repository, [Symbol.dispose]: () => undefined })),
      report: () => undefined,
    };
    return new RestoreJob(options as unknown as RestoreJobOptions);
  }

  async #step<T>(effect: () => T): Promise<T> {
    const pass = (): void => (this.stepCount++, this.onStep());
    pass();
    const result = effect();
    pass();
    return result;
  }

  readonly #leader = {
    reportRestore: () => {
      const isEnded = this.confirmedAtEnd !== undefined;
      return { progress: create(ClusterRestoreProgressSchema, { snapshotId: "snapshot", isEnded }) };
    },
    listMissingChunks: () => ({
      chunks: this.chunkIds
        .filter((id) => !this.confirmed.has(id))
        .map((id) => create(MissingChunkSchema, { chunkId: BigInt(id), generation: 1, lengthBytes: id })),
      waitsForNodes: this.away.size > 0,
    }),
    placeMissingChunk: () => ({ places: this.nodeIds.map((nodeId) => ({ nodeId, address: "node:1" })) }),
    confirmRestoredChunks: ({ chunks }: ConfirmRestoredChunksRequest) =>
      chunks.forEach(({ chunkId }) => this.confirmed.add(Number(chunkId))),
    endRestore: () => void (this.confirmedAtEnd ??= [...this.confirmed].sort((a, b) => a - b)),
  };

  readonly #repository = {
    listSnapshots: () => this.#step(() => ({ snapshots: this.snapshotIds.map((id) => ({ id }) as Snapshot) })),
    readChunks: (chunks: readonly ChunkIdentity[]) => this.#read(chunks),
  };

  async *#read(chunks: readonly ChunkIdentity[]): AsyncGenerator<ChunkResult<ChunkIdentity>> {
    for (const chunk of chunks) {
      const id = chunk.lengthBytes;
      const error = new HoldfastError("dataLoss", "The object is damaged.");
      const bytes = new Uint8Array(id).fill(id);
      this.provided.push(bytes);
      yield await this.#step(() => (this.damaged.has(id) ? { chunk, error } : { chunk, bytes }));
    }
  }

  async *#write(requests: AsyncIterable<WriteChunkRequest>) {
    const frames: WriteChunkRequest["frame"][] = [];
    for await (const { frame } of requests) frames.push(frame);
    const [header, data] = frames;
    const chunkId = must(header?.case === "header" ? header.value.chunkId : undefined, "a write has a header");
    await this.#step(() => this.stored.set(Number(chunkId), data?.case === "data" ? [...data.value] : []));
    yield { nodeId: 1, isDurable: true };
  }
}

test("a restore completes whichever call to the leader, the node or the backup fails, or loses its response", async () => {
  const plain = new Scene();
  await plain.run();
  for (let failing = 1; failing <= plain.stepCount; failing++) {
    const scene = new Scene();
    scene.onStep = () => {
      if (scene.stepCount === failing) throw new HoldfastError("unavailable", "The connection was lost.");
    };
    expect(await scene.run()).toMatchObject({ hasGaps: false });
    expect(scene.confirmedAtEnd).toEqual(chunkIds);
    expect(Object.fromEntries(scene.stored)).toEqual({ 1: [1], 2: [2, 2], 3: [3, 3, 3] });
  }
});

test.each([
  { nodeIds: [1], leftBytes: 0 },
  { nodeIds: [1, 2], leftBytes: 200_000 },
])(
  "a large chunk's memory is freed only if all of the nodes $nodeIds have stored it",
  async ({ nodeIds, leftBytes }) => {
    const scene = Object.assign(new Scene(), { nodeIds, chunkIds: [200_000] });
    await scene.run();
    expect(scene.stored.get(200_000)).toHaveLength(200_000);
    expect(scene.provided.map(({ length }) => length)).toEqual([leftBytes]);
  },
);

test("a damaged chunk is reported, and all other chunks are restored", async () => {
  const scene = new Scene();
  scene.damaged.add(2);
  expect(await scene.run()).toMatchObject({ hasGaps: true, failure: "The object is damaged." });
  expect(scene.confirmedAtEnd).toEqual([1, 3]);
});

test("the restore waits for a chunk on an offline node, and copies it again if that node has failed", async () => {
  const scene = new Scene();
  scene.confirmed.add(2);
  scene.away.add(2);
  scene.onStep = () => {
    if (scene.stepCount !== 500) return;
    scene.away.clear();
    scene.confirmed.delete(2);
  };
  expect(await scene.run()).toMatchObject({ hasGaps: false });
  expect(scene.stored.get(2)).toEqual([2, 2]);
});

test("a second backup has not filled all gaps while a chunk depends on an offline node", async () => {
  const scene = new Scene();
  scene.confirmed.add(2);
  scene.away.add(2);
  expect(await scene.createJob().fillGaps()).toMatchObject({ hasGaps: true });
});

test("the restore does not end while the backup's disk is unplugged", async () => {
  const scene = new Scene();
  for (const id of chunkIds) scene.damaged.add(id);
  scene.snapshotIds = [];
  scene.onStep = () => {
    if (scene.stepCount !== 500) return;
    scene.damaged.clear();
    scene.snapshotIds = ["snapshot"];
  };
  expect(await scene.run()).toMatchObject({ hasGaps: false });
  expect(scene.confirmedAtEnd).toEqual(chunkIds);
});
