import { keyText } from "../store/key-codec.ts";
import type { ByteView, MutableByteView } from "../store/tables.ts";

interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** Collects encoded changes on top of a view, so that a test can write them to a store or discard them. */
export class WriteBuffer implements MutableByteView {
  readonly #below: ByteView;
  readonly #changes = new Map<string, Change>();

  constructor(below: ByteView) {
    this.#below = below;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const change = this.#changes.get(keyText(key));
    return change === undefined ? this.#below.get(key) : change.value;
  }

  set(key: Uint8Array, value: Uint8Array | undefined): void {
    this.#changes.set(keyText(key), { key, value });
  }

  delete(key: Uint8Array): void {
    this.set(key, undefined);
  }

  /** Returns the latest change to each key, in the order in which the keys were first written. */
  changes(): readonly Change[] {
    return [...this.#changes.values()];
  }
}
