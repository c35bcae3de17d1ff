/** Chooses the master to contact next: the leader if one was named, otherwise the next one in the list. */
export class MasterSelector {
  readonly #addresses: () => readonly string[];
  #next = 0;
  #hint: string | undefined;
  /** Redirects since the last welcome. Limits how often masters that name each other are asked without a pause. */
  #redirectCount = 0;

  constructor(addresses: () => readonly string[]) {
    this.#addresses = addresses;
  }

  next(): string {
    const hint = this.#hint;
    this.#hint = undefined;
    if (hint !== undefined) return hint;
    const address = this.#addresses()[this.#next % this.#addresses().length] ?? "";
    this.#next = (this.#next + 1) % this.#addresses().length;
    return address;
  }

  /** Records which leader a master named. Returns whether that leader may be contacted without a pause. */
  noteRedirect(leaderAddress: string): boolean {
    if (leaderAddress === "") return false;
    this.#hint = leaderAddress;
    this.#redirectCount++;
    return this.#redirectCount <= this.#addresses().length;
  }

  /** This master leads; start with it after a broken connection. */
  noteWelcome(address: string): void {
    this.#redirectCount = 0;
    const position = this.#addresses().indexOf(address);
    if (position >= 0) this.#next = position;
  }
}
