import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, parityBytesOf, StripeCoder } from "@holdfast/base";
import { ExecuteResponseSchema } from "@holdfast/proto/master/v1/commands";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import {
  ChunkLayoutSchema,
  GetFileLayoutResponseSchema,
  GetStripeResponseSchema,
  ListSparsePacksResponseSchema,
} from "@holdfast/proto/master/v1/content";
import type {
  GetFileLayoutRequest,
  GetFileLayoutResponse,
  GetStripeRequest,
  GrantChunks,
  ReportBadReplica,
  WrittenChunk,
} from "@holdfast/proto/master/v1/content";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import type { CommandCase, MasterClient } from "../master-client.ts";
import type { MemoryNodes } from "./memory-nodes.ts";

type StoredChunk = Pick<WrittenChunk, "chunkId" | "generation" | "lengthBytes" | "digest">;

/** In-memory masters that handle the client's requests for grants, cluster info and layouts, and accept its reports. */
export class MemoryMasters implements Pick<MasterClient, "execute" | "queries"> {
  readonly grants: GrantChunks[] = [];
  readonly reports: ReportBadReplica[] = [];
  readonly queries: MasterClient["queries"];
  /** Layouts by version; the newest one is current. */
  readonly layouts = new Map<bigint, GetFileLayoutResponse>();
  readonly layoutQueries: GetFileLayoutRequest[] = [];
  /** The nodes that the leader knows to be offline. Layouts and stripes leave them out. */
  readonly offlineIds = new Set<number>();
  stripes: { readonly members: readonly StoredChunk[]; readonly parityCount: number }[] = [];
  stripeQueryCount = 0;
  lifetimeMs = 3_600_000;
  /** If set, every request for a grant fails with this error. */
  grantError: HoldfastError | undefined;
  readonly #nodes: MemoryNodes;
  readonly #replicaCount: number;
  readonly #writeCopiesMin: number;
  #nextChunkId = 1n;

  constructor(
    nodes: MemoryNodes,
    info: { readonly chunkSizeBytes: number; readonly replicaCount: number; readonly writeCopiesMin: number },
  ) {
    this.#nodes = nodes;
    this.#replicaCount = info.replicaCount;
    this.#writeCopiesMin = info.writeCopiesMin;
    this.queries = {
      getClusterStatus: async () => create(GetClusterStatusResponseSchema, { ...info, clusterId: "c1" }),
      listSparsePacks: async () => create(ListSparsePacksResponseSchema),
      getStripe: async ({ chunkId }: GetStripeRequest) => {
        this.stripeQueryCount++;
        const found = this.#stripeOf(chunkId);
        const members = found?.members.map((member) => ({ ...member, places: this.#placesOf(member.chunkId) })) ?? [];
        return create(GetStripeResponseSchema, found && { stripe: { members, parityCount: found.parityCount } });
      },
      getFileLayout: async (request: GetFileLayoutRequest) => {
        this.layoutQueries.push(request);
        const layout = this.layouts.get(request.versionId === 0n ? this.#currentVersionId() : request.versionId);
        if (layout === undefined) throw new HoldfastError("notFound", "no such version");
        return layout;
      },
    } as unknown as MasterClient["queries"];
  }

  async execute(command: CommandCase): Promise<ExecuteResponse> {
    if (command.case === "reportBadReplica") this.reports.push(command.value);
    if (command.case !== "grantChunks") return create(ExecuteResponseSchema);
    this.grants.push(command.value);
    if (command.value.areNodesFull === true) throw new HoldfastError("noSpace", "Nothing is being deleted.");
    if (this.grantError !== undefined) throw this.grantError;
    return this.#grant(command.value);
  }

  /** Builds the layout of a version from its chunks, with all replicas that exist. */
  layoutOf(chunks: readonly WrittenChunk[], versionId = 1n): GetFileLayoutResponse {
    const layouts = chunks.map((chunk) => {
      const { chunkId, generation, lengthBytes, digest } = chunk;
      const [places, isStriped] = [this.#placesOf(chunkId), this.#stripeOf(chunkId) !== undefined];
      return create(ChunkLayoutSchema, { chunkId, generation, lengthBytes, sha256: digest, places, isStriped });
    });
    const newest = versionId > this.#currentVersionId() ? versionId : this.#currentVersionId();
    const layout = create(GetFileLayoutResponseSchema, {
      clusterId: "c1",
      chunks: layouts,
      entry: { entryId: 1n, versionId: newest },
      versionId,
    });
    this.layouts.set(versionId, layout);
    return layout;
  }

  /** Joins chunks into a stripe. The first member is stored only on node 1, the second only on node 2, and so on. */
  seal(chunks: readonly WrittenChunk[], parityCount: number): void {
    const { nodes } = this.#nodes;
    const stored = chunks.map(({ chunkId }) => nodes.map((node) => node.chunks.get(chunkId)).find(Boolean));
    const data = stored.map((bytes) => must(bytes, "the chunk is stored"));
    const coder = new StripeCoder({
      shape: { dataCount: data.length, parityCount },
      sources: [...data.keys()],
      targets: Array.from({ length: parityCount }, (_, number) => data.length + number),
      lengthBytes: parityBytesOf(chunks),
    });
    for (const [number, bytes] of data.entries()) coder.add(number, 0, bytes);
    // The extra bytes stand in for the index of a parity chunk.
    const parity = coder.results.map((bytes) => new Uint8Array(Buffer.concat([bytes, Buffer.alloc(107, 1)])));
    const members = [...data, ...parity].map((bytes, number) => {
      const chunkId = chunks[number]?.chunkId ?? this.#nextChunkId++;
      for (const node of nodes) node.chunks.delete(chunkId);
      this.#nodes.node(number + 1).chunks.set(chunkId, bytes);
      return { chunkId, generation: 1, lengthBytes: bytes.length, digest: createHash("sha256").update(bytes).digest() };
    });
    this.stripes.push({ members, parityCount });
  }

  #stripeOf(chunkId: bigint) {
    return this.stripes.find(({ members }) => members.some((member) => member.chunkId === chunkId));
  }

  #placesOf(chunkId: bigint) {
    const holders = this.#nodes.nodes.filter((node) => node.chunks.has(chunkId) && !this.offlineIds.has(node.nodeId));
    return holders.map(({ nodeId, address }) => ({ nodeId, address }));
  }

  #currentVersionId(): bigint {
    return [...this.layouts.keys()].reduce((newest, versionId) => (versionId > newest ? versionId : newest), 0n);
  }

  #grant({ count, avoidNodeIds }: GrantChunks): ExecuteResponse {
    const usable = this.#nodes.nodes.filter(({ nodeId }) => !avoidNodeIds.includes(nodeId));
    if (usable.length < this.#replicaCount) throw new HoldfastError("unavailable", "too few nodes");
    const chunks = Array.from({ length: count }, () => {
      const chunkId = this.#nextChunkId++;
      const places = Array.from(
        { length: this.#replicaCount },
        (_, index) => usable[(Number(chunkId) + index) % usable.length],
      );
      return { chunkId, places: places.map((node) => ({ nodeId: node?.nodeId ?? 0, address: node?.address ?? "" })) };
    });
    return create(ExecuteResponseSchema, {
      outcome: {
        grant: { grantId: 1n, chunks, copiesMin: this.#writeCopiesMin, lifetimeMs: BigInt(this.lifetimeMs) },
      },
    });
  }
}
