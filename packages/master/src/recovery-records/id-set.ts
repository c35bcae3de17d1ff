/** A set of ids that is stored as bitmaps, because a `Set` holds at most 2^24 values. */
export class IdSet {
  static readonly #pageBits = 1 << 16;
  readonly #pages = new Map<number, Uint8Array>();

  add(id: number): void {
    const number = Math.floor(id / IdSet.#pageBits);
    const page = this.#pages.get(number) ?? new Uint8Array(IdSet.#pageBits / 8);
    const bit = id % IdSet.#pageBits;
    page[bit >> 3] = (page[bit >> 3] ?? 0) | (1 << (bit & 7));
    this.#pages.set(number, page);
  }

  has(id: number): boolean {
    const bit = id % IdSet.#pageBits;
    return ((this.#pages.get(Math.floor(id / IdSet.#pageBits))?.[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0;
  }
}
