/**
 * The port for the current time. Server code reads clocks through this port, so that the simulator can replace them.
 */
export interface Clock {
  /** Milliseconds since 1970. The value can jump, so use it only for timestamps; correctness must not depend on it. */
  wallMs(): number;
  /** Milliseconds, with fractions, since an arbitrary start. The value never decreases. */
  monotonicMs(): number;
}
