/** An unacknowledged append: its last index and the size of its payloads. */
export interface Inflight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/** Unacknowledged appends to a follower, oldest first, limited in number and size. */
export class Inflights {
  readonly #countMax: number;
  readonly #bytesMax: number;
  #queue: Inflight[] = [];
  #bytes = 0;

  constructor(limits: { readonly countMax: number; readonly bytesMax: number }) {
    this.#countMax = limits.countMax;
    this.#bytesMax = limits.bytesMax;
  }

  get count(): number {
    return this.#queue.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** True if the number or size limit has been reached. The last append that was added may exceed the size limit. */
  get isFull(): boolean {
    return this.#queue.length >= this.#countMax || this.#bytes >= this.#bytesMax;
  }

  add(inflight: Inflight): void {
    this.#queue.push(inflight);
    this.#bytes += inflight.bytes;
  }

  /** Removes all appends up to `index`, which the follower has acknowledged. */
  freeThrough(index: number): void {
    let freed = 0;
    for (const inflight of this.#queue) {
      if (inflight.lastIndex > index) break;
      this.#bytes -= inflight.bytes;
      freed++;
    }
    if (freed > 0) this.#queue.splice(0, freed);
  }

  reset(): void {
    this.#queue = [];
    this.#bytes = 0;
  }

  clone(): Inflights {
    const copy = new Inflights({ countMax: this.#countMax, bytesMax: this.#bytesMax });
    copy.#queue = [...this.#queue];
    copy.#bytes = this.#bytes;
    return copy;
  }

  /** Returns the unacknowledged appends, oldest first. */
  list(): readonly Inflight[] {
    return this.#queue;
  }
}
