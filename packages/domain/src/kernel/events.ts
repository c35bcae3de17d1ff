import type { Event } from "@holdfast/proto/events/v1/events";
import type { Role } from "@holdfast/proto/model/v1/model";
import type { CasesOf } from "@holdfast/proto/plain";
import type { BatchChanger } from "./changer.ts";

/** An event: a case of `holdfast.events.v1.Event` as plain data. The proto file documents the fields. */
export type DomainEvent = WithRoles<CasesOf<Event["event"]>>;

/** The protocol declares the roles in these events as plain integers, and the type of a field must never change. */
type WithRoles<E> = E extends {
  readonly kind: "shareSet" | "transferOffered" | "accessRequested" | "accessRequestRemoved";
}
  ? { readonly [K in keyof E]: K extends "role" | `${string}Role` ? Role : E[K] }
  : E;

/** The names of all events. */
export type EventKind = DomainEvent["kind"];
/** The event of a given kind. */
export type EventOf<K extends EventKind> = Extract<DomainEvent, { readonly kind: K }>;

/** The events that result from a command. One log entry holds one batch. */
export interface EventBatch {
  /** The id of the request, or an empty string if the outcome does not need to be stored for retries. */
  readonly requestId: string;
  readonly actor: string;
  /** See `Decision.changer`. */
  readonly changer?: BatchChanger | undefined;
  /** The leader time, which never decreases within the log. Durations and expiry are measured with it. */
  readonly atMs: number;
  /**
   * The date that is shown to users. The field is set only if this date is earlier than `atMs`, which happens if the
   * clocks of most masters ran ahead and were then set back.
   */
  readonly datedAtMs?: number;
  readonly events: readonly DomainEvent[];
  /** The encoded `CommandOutcome`, which is stored under `requestId`. */
  readonly outcome: Uint8Array;
  /** The outcomes of the other commands, if several share the batch. */
  readonly furtherOutcomes?: readonly Pick<EventBatch, "requestId" | "outcome">[];
  /** The position among the batches of one leader in one term, starting at 1. */
  readonly sequence: number;
}
