import type { ByteView, MutableByteView } from "./tables.ts";

/** One reusable array for each key length, so that `keyText` allocates only its result. */
const codesByLength: number[][] = [];

/** Converts a key to a string with one character per byte, so that it can be used in a map. */
export function keyText(key: Uint8Array): string {
  // This function is called dozens of times per batch, so it avoids native calls. Both spreading the key itself and
  // decoding it as `latin1` with a Buffer would call native code.
  const codes = (codesByLength[key.length] ??= [...key]);
  for (let at = 0; at < key.length; at++) codes[at] = key[at] ?? 0;
  return String.fromCharCode(...codes);
}

/**
 * A change that may include the `keyText` of its key. V8 looks up a map key much faster if it is given the same string
 * instance instead of an equal string.
 */
export interface RowChange {
  readonly key: Uint8Array;
  /** The new value, or undefined if the row is deleted. */
  readonly value: Uint8Array | undefined;
  readonly text?: string;
}

/**
 * A view that is layered on top of another view, and looks up rows by the text form of their keys. The text is computed
 * only once for all layers.
 */
export interface LayeredView extends ByteView {
  getText(text: string, key: Uint8Array): Uint8Array | undefined;
}

/** Returns a function that reads rows from the view. If the view is layered, the function passes on the key's text. */
export function layeredRead(view: ByteView): LayeredView["getText"] {
  if ("getText" in view && typeof view.getText === "function") {
    const layered = view as LayeredView;
    return (text, key) => layered.getText(text, key);
  }
  return (_text, key) => view.get(key);
}

/** Collects uncommitted changes on top of a view. Reads from the buffer see these changes. */
export class WriteBuffer implements MutableByteView, LayeredView {
  private readonly readBelow: LayeredView["getText"];
  private readonly rows = new Map<string, RowChange>();

  constructor(below: ByteView) {
    this.readBelow = layeredRead(below);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.getText(keyText(key), key);
  }

  getText(text: string, key: Uint8Array): Uint8Array | undefined {
    const row = this.rows.get(text);
    return row === undefined ? this.readBelow(text, key) : row.value;
  }

  set(key: Uint8Array, value: Uint8Array | undefined): void {
    const text = keyText(key);
    this.rows.set(text, { key, value, text });
  }

  delete(key: Uint8Array): void {
    this.set(key, undefined);
  }

  /** Returns the latest change to each key, in the order in which the keys were first written. */
  changes(): readonly RowChange[] {
    return [...this.rows.values()];
  }

  /** Returns the same changes as `changes`, each with its key as text. */
  entries(): Iterable<readonly [text: string, change: RowChange]> {
    return this.rows;
  }

  /** Returns the number of changed rows. */
  rowCount(): number {
    return this.rows.size;
  }

  /** Applies these changes to another view. */
  copyTo(target: MutableByteView): void {
    for (const [text, change] of this.rows) {
      if (target instanceof WriteBuffer) target.rows.set(text, change);
      else if (change.value === undefined) target.delete(change.key);
      else target.set(change.key, change.value);
    }
  }
}
