/** nginx's default limit for a request body, and the smallest part that a gateway accepts. */
const smallBodyBytes = 1024 * 1024;
const bodyBytesMin = 64 * 1024;

/**
 * The largest request body that the proxies accept. The limit is reduced each time a proxy refuses a request as too
 * large.
 */
export class BodyLimit {
  #bytesMax = Infinity;

  /** The current limit in bytes. It is Infinity until a request has been refused. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** Reduces the limit after a refused request. Returns false if it is already at its minimum. */
  lower(refusedBytes: number): boolean {
    const nextBytes = refusedBytes > smallBodyBytes ? smallBodyBytes : Math.floor(refusedBytes / 2);
    if (nextBytes < bodyBytesMin) return false;
    this.#bytesMax = Math.min(this.#bytesMax, nextBytes);
    return true;
  }
}
