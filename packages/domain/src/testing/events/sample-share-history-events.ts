import type { DomainEvent } from "../../kernel/events.ts";

/** Sample events about the reserved names in "Shared with me". */
export const shareHistorySampleEvents: readonly DomainEvent[] = [{ kind: "shareHistoryExpired", entryId: 400 }];
