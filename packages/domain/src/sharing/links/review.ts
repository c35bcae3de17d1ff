/**
 * A link stops working as soon as its creator loses the right to share the entry, because `stateOf` checks that right
 * on every request. The review then records that the link has stopped, so that the owner is notified and the link stays
 * stopped even if the creator regains access. An item link is removed instead, because nobody can take it over.
 */
import { readLink, reasonToStop } from "../../changes/sharing/link-access.ts";
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { readCounter, setCounter } from "../../kernel/state.ts";
import { orderedCount, orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { allLinksSet, stopReason } from "../../tree/access/links.ts";
import { locate } from "../../tree/places/locate.ts";
import { givingUpUploads } from "./decide.ts";

/** The id of the link at which the review continues, or 0 if no review is running. */
const nextLinkCounter = "links:review";
/** Set to 1 if access has changed again during the running review, which must then be repeated. */
const repeatCounter = "links:reviewAgain";
/** A review starts at this id, which is the lowest that a link can have. */
const firstLinkId = 1;
/** The maximum number of links that one step checks. */
const stepLinksMax = 200;
/**
 * The maximum number of events in one step. It is low because stopping a link also writes activity and notifications.
 */
const stepEventsMax = batchCostMax / 8;

/** Starts a review because of an event that changes access. Call it before the event is applied. */
export function scheduleLinkReview(tables: Tables): void {
  if (orderedCount(tables, allLinksSet) === 0) return;
  // A running review is never restarted, so frequent changes cannot keep it from reaching the last link.
  const isUnderWay = readCounter(tables, nextLinkCounter) > firstLinkId;
  if (isUnderWay) setCounter(tables, repeatCounter, 1);
  else setCounter(tables, nextLinkCounter, firstLinkId);
}

/** Decides the controller's next step of the review. The decision has no events if no review is running. */
export function decideReviewLinks(tables: TableReader, atMs: number): Decision {
  if (readCounter(tables, nextLinkCounter) === 0) return { events: [], outcome: {} };
  const { stops, nextLinkId } = reviewStep(tables, atMs);
  return { events: [...stops, { kind: "linkReviewAdvanced", nextLinkId }], outcome: {} };
}

/**
 * Adds any pending `linkStopped` events to a decision that changes access. Otherwise, the decision could restore a link
 * creator's access before the controller has recorded that the link stopped.
 */
export function withDueStops(
  tables: TableReader,
  decision: Decision,
  atMs: number,
  changesAccess: (tables: TableReader, event: DomainEvent) => boolean,
): Decision {
  if (readCounter(tables, nextLinkCounter) === 0 || !decision.events.some((event) => changesAccess(tables, event)))
    return decision;
  // The stop events must not refer to a link or an upload that this decision removes.
  if (decision.events.some(({ kind }) => kind === "linkRemoved" || kind === "uploadGivenUp")) return decision;
  // The stop events come last, because the change feed finds an entry's former folder in the entry's first event.
  return { ...decision, events: [...decision.events, ...reviewStep(tables, atMs).stops] };
}

function reviewStep(tables: TableReader, atMs: number) {
  const page = { key: idKey(readCounter(tables, nextLinkCounter) - 1), limit: stepLinksMax + 1 };
  const stops: DomainEvent[] = [];
  for (const [position, linkId] of orderedPageAfter(tables, allLinksSet, page).map(idAtEnd).entries()) {
    const isSliceFull = position > 0 && tables.meter.isSliceFull();
    if (isSliceFull || position === stepLinksMax || stops.length >= stepEventsMax) return { stops, nextLinkId: linkId };
    const link = readLink(tables, linkId);
    const found = link && locate(tables, link.entryId);
    // A link in the trash is checked when its entry is restored.
    if (link === undefined || link.stopReason !== undefined || found?.isInTrash !== false) continue;
    const reason = reasonToStop(tables, link, found, atMs);
    if (reason === undefined) continue;
    const { entryId } = link;
    stops.push(
      link.parentLinkId === undefined
        ? { kind: "linkStopped", linkId, entryId, isAppPasswordRevoked: reason === stopReason.appPasswordRevoked }
        : { kind: "linkRemoved", linkId, entryId, userId: 0 },
    );
    stops.push(...givingUpUploads(tables, linkId));
  }
  return { stops, nextLinkId: 0 };
}

/** Stores the progress of the review. If access has changed during the review, it starts again after the last link. */
export function evolveLinkReviewAdvanced(tables: Tables, { nextLinkId }: EventOf<"linkReviewAdvanced">): void {
  const isRepeated = nextLinkId === 0 && readCounter(tables, repeatCounter) !== 0;
  if (isRepeated) setCounter(tables, repeatCounter, 0);
  setCounter(tables, nextLinkCounter, isRepeated ? firstLinkId : nextLinkId);
}
