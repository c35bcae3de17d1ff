import { productSwitches, type Config } from "../core/config.ts";
import type { PeerId } from "../core/types.ts";

/** The parameters of a core in tests: a heartbeat every 2 ticks, and an election after 10 to 20. */
export function defaultConfig(id: PeerId): Config {
  return {
    id,
    electionTicks: 10,
    heartbeatTicks: 2,
    appendBytesMax: 1024 * 1024,
    inflightAppendsMax: 256,
    inflightBytesMax: 16 * 1024 * 1024,
    uncommittedBytesMax: 64 * 1024 * 1024,
    applyBytesMax: 8 * 1024 * 1024,
    windowBytesMax: 64 * 1024 * 1024,
    waitingReadsMax: 65_536,
    persistStallTicks: 40,
    resolveTicks: 20,
    switches: productSwitches,
  };
}
