import { HoldfastError } from "@holdfast/base";
import type { ChunkKey } from "./chunk-store.ts";

/**
 * Tracks the replicas that are being written. If a replica is trimmed during its write, the write must not store it.
 */
export class WritingReplicas {
  /** Number of writes in progress, by file name. */
  readonly #counts = new Map<string, number>();
  readonly #trimmed = new Set<string>();

  /** Registers a write. Call the returned function at its end. */
  begin(name: string): () => void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    return () => {
      const left = (this.#counts.get(name) ?? 1) - 1;
      if (left > 0) {
        this.#counts.set(name, left);
        return;
      }
      this.#counts.delete(name);
      this.#trimmed.delete(name);
    };
  }

  /** Records that a replica was trimmed, so that any write still in progress does not store the replica. */
  noteTrimmed(name: string): void {
    if (this.#counts.has(name)) this.#trimmed.add(name);
  }

  /** Whether the replica was trimmed since the write began. */
  isTrimmed(name: string): boolean {
    return this.#trimmed.has(name);
  }
}

/** Error for a write whose replica was trimmed meanwhile. */
export function trimmedMeanwhile({ chunkId }: ChunkKey): HoldfastError {
  const message = `Chunk ${chunkId} was marked for removal from this node while it was being written. Nothing was stored.`;
  return new HoldfastError("precondition", message);
}
