import type { ClusterShape } from "./cluster-plan.ts";

/**
 * The ways in which a chaos run can start its cluster. Each role runs in its own process or container, or ("machine")
 * all roles share one process, as they do under `npm start`.
 */
export const driverNames = ["process", "container", "machine"] as const;
export type DriverName = (typeof driverNames)[number];

/** A process or a role that ended without being stopped by the test. */
export interface UnexpectedExit {
  readonly name: string;
  readonly how: string;
  readonly wasDiskFull: boolean;
  /** The last lines of its log. */
  readonly lastLines: readonly string[];
}

/** The operations that the workload and the checks of a chaos run need. Every driver provides them. */
export interface CheckedCluster {
  readonly driver: DriverName;
  readonly shape: Pick<ClusterShape, "clusterId" | "replication" | "chunkSizeBytes" | "basePath">;
  /** URLs of all gateways, such as "http://10.1.2.8:8080". */
  readonly origins: readonly string[];
  /**
   * Maps each kind of fault to the reason why this machine cannot simulate that fault. The value is undefined for
   * supported faults.
   */
  readonly missing: Readonly<Record<string, string | undefined>>;
  readonly unexpectedExits: readonly UnexpectedExit[];
  ofRole(role: "master" | "node"): readonly string[];
  /** Local path of a role's data. */
  dataPath(name: string): string;
  /** Reads a metric that has no labels. Returns 0 if the role does not answer or has no such metric. */
  metricOf(name: string, metric: string): Promise<number>;
  logEnd(name: string, lines: number): Promise<readonly string[]>;
  /** Describes the internal errors that the processes have logged so far. */
  internalErrors(): Promise<readonly string[]>;
  /** Ends all faults. */
  healEverything(): Promise<void>;
  waitUntilReady(): Promise<void>;
  /** Stops everything. Deletes data and logs unless `keepData` is set. */
  destroy(options?: { readonly keepData?: boolean }): Promise<void>;
}

/** The part of a cluster that the final checks read. */
export type InspectedCluster = Pick<CheckedCluster, "shape" | "ofRole" | "dataPath" | "metricOf" | "logEnd">;
