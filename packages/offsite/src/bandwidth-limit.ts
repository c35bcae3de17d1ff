import type { RepositoryPorts } from "./repository.ts";
import type { TransferOptions } from "./target.ts";

/** Unused time counts for at most this long, which makes up for timers that fire late without allowing long bursts. */
const creditMsMax = 100;

/** Returns the `pace` function that holds all transfers together to a rate. It throws `cancelled`. */
export function limitBandwidth(
  bytesPerSecondMax: number,
  { clock, timers }: RepositoryPorts,
  signal: AbortSignal | undefined,
): NonNullable<TransferOptions["pace"]> {
  let freeAtMs = clock.monotonicMs();
  return async (lengthBytes) => {
    const nowMs = clock.monotonicMs();
    freeAtMs = Math.max(freeAtMs, nowMs - creditMsMax) + (lengthBytes / bytesPerSecondMax) * 1000;
    if (freeAtMs > nowMs) await timers.sleep(freeAtMs - nowMs, signal);
  };
}
