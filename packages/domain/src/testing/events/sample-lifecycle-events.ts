import type { DomainEvent } from "../../kernel/events.ts";

/** One enabled rule with the id "a", which expires objects after 30 days. */
const configuration = Uint8Array.of(0x0a, 0x07, 0x0a, 0x01, 0x61, 0x10, 0x01, 0x40, 0x1e);

/** Samples of the events of lifecycle rules. */
export const lifecycleSampleEvents: readonly DomainEvent[] = [
  { kind: "lifecycleSet", entryId: 1760, configuration, userId: 1, idFloor: 0 },
  { kind: "lifecycleTimeNoted" },
  { kind: "oldVersionsExpired", entryId: 1760 },
];

/** Samples of the events that pause rules, and that report moves which would lose history. */
export const safeguardSampleEvents: readonly DomainEvent[] = [
  { kind: "lifecyclePaused", entryId: 1760 },
  { kind: "deviceLifecyclesPaused", userId: 1, deviceId: 3 },
  { kind: "moveRequested", entryId: 1760, targetParentId: 1 },
  { kind: "historyLeftInTrash", entryId: 1760, userId: 1 },
];

/** The events of warnings about mass changes. */
export const warningSampleEvents: readonly DomainEvent[] = [
  { kind: "warningRaised", warningId: 1, ownerId: 1, userId: 2, deviceId: 3, recipientIds: [1], warnsChanger: true },
  { kind: "warningClosed", warningId: 1, isForOwner: true, isForChanger: false, mutedUntilMs: 9, audienceIds: [1, 2] },
  { kind: "warningExpired", warningId: 1 },
  { kind: "tallyReviewed", ownerId: 1, userId: 2, deviceId: 3, dueAtMs: 9, dropsChanges: true },
];
