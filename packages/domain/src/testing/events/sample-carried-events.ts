import type { DomainEvent } from "../../kernel/events.ts";

/** Sample events about the shares and links that are carried over when an editor moves an entry. */
export const carriedSampleEvents: readonly DomainEvent[] = [
  { kind: "carriedAccessSet", entryId: 400, sponsorId: 1, granteeIds: [3] },
  { kind: "carriedReviewAdvanced", reviewedId: 400, uncheckedCount: 2 },
];
