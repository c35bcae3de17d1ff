import type { Logger } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Encryptor } from "../auth/secrets/encryptor.ts";
import type { S3Keys } from "../auth/s3-keys.ts";
import type { Masters } from "../fs/ports.ts";
import type { OffsiteWorker } from "./job-order.ts";

/** What a gateway needs to manage off-site targets and to run their jobs. */
export interface OffsiteDeps {
  readonly masters: Masters;
  readonly encryptor: Encryptor;
  readonly s3Keys: Pick<S3Keys, "find">;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Undefined if this gateway runs no jobs. */
  readonly offsiteWorker?: OffsiteWorker | undefined;
  /** Aborts when the gateway stops. */
  readonly signal: AbortSignal;
}
