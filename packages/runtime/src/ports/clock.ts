/** Port for the time. The product reads clocks only through it. */
export interface Clock {
  /** Milliseconds since 1970. The value can jump, so use it only for timestamps; correctness must not depend on it. */
  wallMs(): number;
  /** Milliseconds, with fractions, since an arbitrary start. The value never decreases. */
  monotonicMs(): number;
}
