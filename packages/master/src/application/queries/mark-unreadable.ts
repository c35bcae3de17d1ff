import type { Unreadable } from "@holdfast/proto/model/v1/model";
import { worstAvailability } from "../../domain/cluster/chunks/availability.ts";
import { readVersion } from "../../domain/files/entries/versions.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { unreadableToWire } from "../../domain/files/entries/entry-message.ts";

/** The message of an entry or of a version. Folders have the version 0. */
export interface Markable {
  readonly versionId: bigint;
  unreadable: Unreadable;
}

/** Chunks read before other work gets a turn. */
const sliceChunks = 200;

/** Sets `unreadable` in the messages of an answer. It reads the row of every chunk, so it runs in slices. */
export function* markUnreadable(
  tables: TableReader,
  messages: readonly (Markable | undefined)[],
): Generator<undefined, void, undefined> {
  let readCount = 0;
  for (const message of messages) {
    if (message === undefined || message.versionId === 0n) continue;
    const steps = worstAvailability(tables, readVersion(tables, Number(message.versionId))?.chunkIds ?? []);
    for (let isDone = false; !isDone;) {
      const step = steps.next();
      if (step.done === true) message.unreadable = unreadableToWire[step.value];
      isDone = step.done === true;
      if (++readCount % sliceChunks === 0) yield;
    }
  }
}
