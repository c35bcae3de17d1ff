/**
 * Chooses the master to contact next: the leader if a redirect has named it, and otherwise the next master in the list.
 */
export class MasterSelector {
  readonly #addresses: () => readonly string[];
  #next = 0;
  #namedLeader: string | undefined;
  /**
   * Counts the redirects since a leader last accepted this node, so that masters that redirect to each other cannot
   * cause a busy loop.
   */
  #redirectCount = 0;

  constructor(addresses: () => readonly string[]) {
    this.#addresses = addresses;
  }

  /** Returns the address to contact, and advances to the following one. */
  next(): string {
    const namedLeader = this.#namedLeader;
    this.#namedLeader = undefined;
    if (namedLeader !== undefined) return namedLeader;
    const addresses = this.#addresses();
    const address = addresses[this.#next % addresses.length] ?? "";
    this.#next = (this.#next + 1) % addresses.length;
    return address;
  }

  /**
   * Records a redirect. `leaderAddress` is empty if the master does not know the leader. Returns whether the leader may
   * be contacted without a pause.
   */
  noteRedirect(leaderAddress: string): boolean {
    if (leaderAddress === "") return false;
    this.#namedLeader = leaderAddress;
    this.#redirectCount++;
    return this.#redirectCount <= this.#addresses().length;
  }

  /** Records that this master is the leader, so that it is tried first after a broken connection. */
  noteWelcome(address: string): void {
    this.#redirectCount = 0;
    const position = this.#addresses().indexOf(address);
    if (position >= 0) this.#next = position;
  }
}
