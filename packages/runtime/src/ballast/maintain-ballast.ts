import { OnDemandWork, untilWoken } from "../on-demand-work.ts";
import type { Clock } from "../ports/clock.ts";
import type { Disk } from "../ports/disk.ts";
import type { Timers } from "../ports/timers.ts";
import { Ballast, type BallastOptions } from "./ballast.ts";
import { diskWithBallast } from "./disk-with-ballast.ts";

export interface MaintainedBallast {
  /** A disk for essential writes, which deletes the ballast if it runs out of space. */
  readonly disk: Disk;
  /**
   * Starts maintaining the ballast, which is created whenever it is missing and there is enough space. Call this
   * function only once the folder is known to belong to this process.
   */
  readonly start: () => void;
  readonly stop: () => void;
  /** See `Ballast.sizeBytes`. */
  readonly sizeBytes: () => Promise<number>;
}

/** How often free space is checked while the ballast is missing. */
const checkIntervalMs = 5000;

/**
 * Prepares a folder's ballast. If the disk is full, any ballast that a previous process left behind is deleted, so call
 * this function before opening other files. No ballast is created until `start` is called, because the folder may
 * belong to another process. Never rejects.
 */
export async function maintainBallast(
  options: BallastOptions & { readonly timers: Timers; readonly clock: Clock },
): Promise<MaintainedBallast> {
  const ballast = new Ballast(options);
  await ballast.begin();
  const holding = new OnDemandWork({ ...options, intervalMs: checkIntervalMs }, async () => {
    await ballast.reserve();
    return ballast.isHeld ? untilWoken : 0;
  });
  return {
    disk: diskWithBallast(options.disk, { release: () => ballast.release().then(() => holding.wake()) }),
    start: () => holding.start(),
    stop: () => void holding.stop(),
    sizeBytes: () => ballast.sizeBytes(),
  };
}
