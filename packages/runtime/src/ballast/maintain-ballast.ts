import type { Disk } from "../ports/disk.ts";
import type { Timer, Timers } from "../ports/timers.ts";
import { Ballast, type BallastOptions } from "./ballast.ts";
import { diskWithBallast } from "./disk-with-ballast.ts";

export interface MaintainedBallast {
  /** Use it for essential writes; they may use up the ballast. */
  readonly disk: Disk;
  /**
   * Starts to create the ballast whenever there is space. Call it once the folder is known to belong to this process.
   */
  readonly start: () => void;
  readonly stop: () => void;
  /** See `Ballast.sizeBytes`. */
  readonly sizeBytes: () => Promise<number>;
}

const checkIntervalMs = 5000;

/**
 * Deletes the ballast of a previous process if the disk is full. Call it before other files are opened. Creates nothing
 * until `start`, because the folder may belong to somebody else. Never rejects.
 */
export async function maintainBallast(
  options: BallastOptions & { readonly timers: Timers },
): Promise<MaintainedBallast> {
  const { disk, timers } = options;
  const ballast = new Ballast(options);
  await ballast.begin();
  let timer: Timer | undefined;
  return {
    disk: diskWithBallast(disk, ballast),
    start: () => {
      timer = timers.every(checkIntervalMs, () => void ballast.hold());
      void ballast.hold();
    },
    stop: () => timer?.cancel(),
    sizeBytes: () => ballast.sizeBytes(),
  };
}
