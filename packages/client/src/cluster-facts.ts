import { create } from "@bufbuild/protobuf";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/master";
import type { MasterClient } from "./master-client.ts";

/** Settings of the cluster that never change while it runs. */
export interface ClusterFacts {
  readonly clusterId: string;
  readonly chunkSizeBytes: number;
  /** Copies that must be durable before a write succeeds, unless its grant says it. */
  readonly writeCopiesMin: number;
}

/** Asks the masters once and caches the answer. Failures are not cached. */
export class ClusterFactsSource {
  readonly #masters: Pick<MasterClient, "queries">;
  #facts: Promise<ClusterFacts> | undefined;

  constructor(masters: Pick<MasterClient, "queries">) {
    this.#masters = masters;
  }

  /** Errors: those of a query. */
  get(): Promise<ClusterFacts> {
    this.#facts ??= this.#ask().catch((error: unknown) => {
      this.#facts = undefined;
      throw error;
    });
    return this.#facts;
  }

  async #ask(): Promise<ClusterFacts> {
    const { clusterId, chunkSizeBytes, writeCopiesMin } = await this.#masters.queries.getClusterStatus(
      create(GetClusterStatusRequestSchema),
    );
    return { clusterId, chunkSizeBytes, writeCopiesMin };
  }
}
