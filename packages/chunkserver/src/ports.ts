import type { HoldfastError } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Network } from "@holdfast/rpc";
import type { Clock, Random, Rest, Timers } from "@holdfast/runtime";
import type { NodeDisksPorts } from "./disks/node-disks.ts";

/** Shown to administrators, so that they can tell machines apart. */
export interface HostIdentity {
  /** Address of the main network interface. */
  readonly ip: string;
  /** MAC address of that interface. */
  readonly mac: string;
}

/** The parts of the machine that a chunkserver uses. */
export interface ChunkserverPorts extends NodeDisksPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** If it is absent, the node never rests. */
  readonly rest?: Rest | undefined;
  readonly network: Network;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly hostIdentity: () => HostIdentity;
  /**
   * Obtains a certificate before the node serves any request. It is undefined in a cluster without TLS. Throws `denied`
   * or `precondition` if the node may not join or has been removed.
   */
  readonly enrol?: (self: {
    readonly nodeUuid: string;
    readonly masterAddresses: () => readonly string[];
  }) => Promise<void>;
  /** Called with the uuids of all nodes whose certificates are revoked. */
  readonly onNodesRefused?: (nodeUuids: readonly string[]) => void;
  /** Called repeatedly during the start, with the number of replicas that were loaded since the previous call. */
  readonly onLoaded?: (replicaCount: number) => void;
  /** Called once, when a disk has been mounted, unmounted or forgotten. The node must then be stopped and built again. */
  readonly onDisksChanged?: () => void;
  /** Called each time a leader refuses this node. The node continues to retry. */
  readonly onRefused?: (error: HoldfastError) => void;
}
