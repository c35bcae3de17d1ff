import type { DomainEvent } from "../../kernel/events.ts";

/** Name of the file with the encoded event. */
export function sampleFileName(position: number, event: DomainEvent): string {
  return `${String(position + 1).padStart(3, "0")}-${event.kind}.binpb`;
}
