import { create } from "@bufbuild/protobuf";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import type { MasterClient } from "./master-client.ts";

/** Settings of the cluster that never change while it runs. */
export interface ClusterInfo {
  readonly clusterId: string;
  readonly chunkSizeBytes: number;
}

/** Fetches the `ClusterInfo` from the masters once and caches it. Failures are not cached. */
export class ClusterInfoSource {
  readonly #masters: Pick<MasterClient, "queries">;
  #clusterInfo: Promise<ClusterInfo> | undefined;

  constructor(masters: Pick<MasterClient, "queries">) {
    this.#masters = masters;
  }

  /** Returns the cluster's settings. Errors from the query to the masters are passed on. */
  get(): Promise<ClusterInfo> {
    this.#clusterInfo ??= this.#ask().catch((error: unknown) => {
      this.#clusterInfo = undefined;
      throw error;
    });
    return this.#clusterInfo;
  }

  async #ask(): Promise<ClusterInfo> {
    const { clusterId, chunkSizeBytes } = await this.#masters.queries.getClusterStatus(
      create(GetClusterStatusRequestSchema),
    );
    return { clusterId, chunkSizeBytes };
  }
}
