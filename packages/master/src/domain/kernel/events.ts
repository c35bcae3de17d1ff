import type { Event } from "@holdfast/proto/events/v1/events";
import type { CasesOf } from "@holdfast/proto/plain";

/** Everything that ever happened: the cases of `holdfast.events.v1.Event` as plain data. Fields are explained in the proto. */
export type DomainEvent = CasesOf<Event["event"]>;

/** The names of all events. */
export type EventKind = DomainEvent["kind"];
/** The event of a name. */
export type EventOf<K extends EventKind> = Extract<DomainEvent, { readonly kind: K }>;

/** The events that one command led to, as one log entry holds them. */
export interface EventBatch {
  /** Empty when no retry will ask for the outcome. */
  readonly requestId: string;
  readonly actor: string;
  /** Leader time, monotonic over the log: what lasts is measured by it. */
  readonly atMs: number;
  /** The date that people are shown, where `atMs` is ahead of it: most masters' clocks were wrong before. */
  readonly datedAtMs?: number;
  readonly events: readonly DomainEvent[];
  /** Encoded CommandOutcome, kept under `requestId`. */
  readonly outcome: Uint8Array;
  /** Of the other commands, if several share the batch. */
  readonly furtherOutcomes?: readonly Pick<EventBatch, "requestId" | "outcome">[];
  /** Place among the batches of one leader in one term, from 1. */
  readonly sequence: number;
}
