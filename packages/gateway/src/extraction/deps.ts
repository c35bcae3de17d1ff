import type { ExtractionOrder } from "@holdfast/proto/extraction/v1/job";
import type { ExtractionProgress, ExtractionState } from "@holdfast/proto/extraction/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { StartHash } from "@holdfast/runtime/hashes";
import type { Sessions } from "../auth/sessions.ts";
import type { Caller } from "../fs/caller.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { RequestScope } from "../fs/ports.ts";
import type { Requester } from "../fs/requester.ts";
import type { GatewayConfig } from "../gateway-config.ts";
import type { JobDeps } from "../jobs/worker.ts";
import type { MemoryLimits } from "./core/memory-limits.ts";

/** What a gateway needs to run extractions. */
export interface ExtractionDeps extends JobDeps {
  readonly config: Pick<GatewayConfig, "memoryLimitBytes">;
  readonly sessions: Pick<Sessions, "findCaller">;
  readonly files: (caller: Caller, scope: RequestScope) => FileSystem;
  readonly startHash: StartHash;
}

/** See `holdfast.extraction.v1.ExtractionProgress`. */
export type Progress = { -readonly [Field in keyof PlainOf<ExtractionProgress>]: PlainOf<ExtractionProgress>[Field] };

/** See `holdfast.extraction.v1.ExtractionReport`. The steps of an extraction update it, and its job reports it. */
export interface Status {
  state: ExtractionState;
  progress: Progress;
  notices: readonly object[];
}

/** One attempt at an extraction, which acts with the rights of the user who started it. */
export interface Attempt {
  readonly order: ExtractionOrder;
  readonly startedAtMs: number;
  readonly status: Status;
  readonly limits: MemoryLimits;
  readonly startHash: StartHash;
  /** Each of these three returns an object with a new request id. */
  scope(): RequestScope;
  files(): FileSystem;
  requester(): Requester;
  /**
   * Lets other requests run if the attempt has kept the event loop busy, and throws `cancelled` if the attempt must
   * stop. Call it for every item of a long loop.
   */
  yieldToOthers(): Promise<void> | undefined;
  /** Records the status in the log. Throws if the gateway has lost its lease. */
  report(): Promise<void>;
}
