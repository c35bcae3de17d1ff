import {
  englishOf,
  type Phrase,
  HoldfastError,
  ok,
  refused,
  type ErrorKind,
  type ErrorReason,
  type Principal,
} from "@holdfast/base";
import type { Decision, Refusal } from "./decision.ts";
import type { DomainEvent } from "./events.ts";

/** The result of a check that failed. */
export type Refused = { readonly ok: false; readonly error: Refusal };

/** Refuses a command. `message` says why and what to do, and ends with a full stop. */
export function refuse(kind: ErrorKind, message: Phrase | string, reason?: ErrorReason): Refused {
  return refuseVerbatim(kind, `${englishOf(message)} Nothing was changed.`, reason);
}

/** Refuses a command with exactly this message, whereas `refuse` appends "Nothing was changed." */
export function refuseVerbatim(kind: ErrorKind, message: Phrase | string, reason?: ErrorReason): Refused {
  return refused({ kind, message: englishOf(message), ...(reason && { reason }) });
}

/** The refusal when something does not exist, or the principal must not learn that it does. */
export function notFound(what: string): Refused {
  return refuse("notFound", `${what} does not exist (any more).`);
}

/** The refusal of an invalid command. `message` has no full stop. */
export function invalid(message: string): Refused {
  return refuse("invalidArgument", `${message}.`);
}

/** Converts a refusal to the error of a query, which need not say that nothing was changed. */
export function queryError({ kind, message, reason }: Refusal): HoldfastError {
  return new HoldfastError(kind, message.replace(" Nothing was changed.", ""), { reason });
}

/** `notFound` as the error of a query. */
export function absent(what: string): HoldfastError {
  return queryError(notFound(what).error);
}

/** The result of a command that changes nothing. */
export const unchanged: { readonly ok: true; readonly value: Decision } = ok({ events: [], outcome: {} });

/** The result of a command with one event. */
export function decided(event: DomainEvent): { readonly ok: true; readonly value: Decision } {
  return ok({ events: [event], outcome: {} });
}

/** Returns the refusal that a principal may see, which never reveals the quota or limits of another account. */
export function refusalFor(principal: Principal, refusal: Refusal): Refusal {
  const { kind, accountId } = refusal;
  if (accountId === undefined || (principal.kind === "account" && principal.userId === accountId)) return refusal;
  return { kind, message: "There is no room for this in the folder. It was not stored. Ask its owner to make room." };
}

/** The refusal while the log does not contain its first event yet. */
export function notInitialised(): Refused {
  return refused({
    kind: "unavailable",
    message: "The cluster is just being set up. Nothing was changed; retry in a moment.",
  });
}
