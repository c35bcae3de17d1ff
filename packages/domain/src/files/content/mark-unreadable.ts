import { worstAvailability } from "../../cluster/chunks/availability.ts";
import type { FileMessage } from "../../kernel/feature.ts";
import type { TableReader } from "../../store/tables.ts";
import { unreadableToWire } from "../../tree/listings/entry-message.ts";
import { readVersion } from "../../tree/versions/versions.ts";

/**
 * Sets the `unreadable` field in each of these messages. The function reads the row of every chunk, so it regularly
 * yields to other work.
 */
export function* markUnreadable(
  tables: TableReader,
  messages: readonly (FileMessage | undefined)[],
): Generator<undefined, void, undefined> {
  for (const message of messages) {
    if (message === undefined || message.versionId === 0n) continue;
    const steps = worstAvailability(tables, readVersion(tables, Number(message.versionId))?.chunkIds ?? []);
    let step;
    do {
      step = steps.next();
      yield;
    } while (step.done !== true);
    message.unreadable = unreadableToWire[step.value];
  }
}
