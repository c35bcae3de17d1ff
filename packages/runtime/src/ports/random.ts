/** Port for random numbers: seeded in the simulator, from the operating system in production. */
export interface Random {
  /** Returns a uniformly distributed number that is at least 0 and less than 1. */
  fraction(): number;
  /** Returns `count` unpredictable bytes. */
  bytes(count: number): Uint8Array;
}
