/** The messages between a gateway and the process of a job. Secrets travel this way, and never in flags or variables. */
import type { LogFields } from "@holdfast/observability";
import type { TlsCredentials } from "@holdfast/rpc/node";
import type { JobOrder, JobOutcome, JobStatus } from "../job-order.ts";

/** The gateway's settings that a job needs. */
export interface ProcessSettings {
  readonly name: string;
  readonly cacheDirectory: string;
  readonly dataDirectory: string;
  readonly trustedNetwork: boolean;
  readonly memoryLimitBytes: number;
}

/** How the gateway reaches the cluster. It is sent again from time to time, because a job can run for days. */
export interface ClusterAccess {
  readonly masters: readonly string[];
  /** Undefined if the cluster does not use TLS. */
  readonly tls: TlsCredentials | undefined;
}

/** A message to the process. */
export type GatewayMessage =
  | {
      readonly kind: "start";
      readonly order: JobOrder;
      readonly settings: ProcessSettings;
      readonly access: ClusterAccess;
    }
  | { readonly kind: "access"; readonly access: ClusterAccess }
  | { readonly kind: "stop" };

/** A message to the gateway. */
export type JobMessage =
  | { readonly kind: "status"; readonly status: JobStatus }
  | {
      readonly kind: "log";
      readonly level: "info" | "warn" | "error";
      readonly event: string;
      readonly fields: LogFields;
    }
  | { readonly kind: "outcome"; readonly outcome: JobOutcome };
