import { InFlightMap } from "@holdfast/base";
import { keyText, layeredRead, type ByteView, type LayeredView, type WriteBuffer } from "@holdfast/domain/store";
import type { KeyValueChange } from "@holdfast/runtime";

interface OverlayRow {
  readonly change: KeyValueChange;
  readonly sequence: number;
}

/**
 * Layers the changes from the leader's in-flight batches on top of the applied state. Each decision reads through the
 * overlay, and therefore sees the effects of all earlier decisions. A row stays in the overlay until the last batch
 * that wrote the row has been applied.
 */
export class Overlay implements LayeredView {
  private readonly readBase: LayeredView["getText"];
  private readonly rows = new InFlightMap<string, OverlayRow>();
  private readonly keysOf = new InFlightMap<number, string[]>();

  constructor(base: ByteView) {
    this.readBase = layeredRead(base);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.getText(keyText(key), key);
  }

  getText(text: string, key: Uint8Array): Uint8Array | undefined {
    const row = this.rows.get(text);
    return row === undefined ? this.readBase(text, key) : row.change.value;
  }

  /** Adds the changes of a batch. */
  push(sequence: number, changes: WriteBuffer): void {
    const keys: string[] = [];
    for (const [text, change] of changes.entries()) {
      keys.push(text);
      this.rows.set(text, { change, sequence });
    }
    this.keysOf.set(sequence, keys);
  }

  /** Removes the changes of a batch that has been applied. */
  retire(sequence: number): void {
    for (const text of this.keysOf.get(sequence) ?? []) {
      if (this.rows.get(text)?.sequence === sequence) this.rows.delete(text);
    }
    this.keysOf.delete(sequence);
  }

  /** Removes all batches in flight. */
  drop(): void {
    this.rows.clear();
    this.keysOf.clear();
  }

  rowCount(): number {
    return this.rows.size;
  }
}
