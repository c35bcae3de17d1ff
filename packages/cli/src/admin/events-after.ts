import type { ListEventsRequest, LoggedEvent } from "@holdfast/proto/master/v1/status";

/** The maximum number of events that the server returns for one request. */
export const pageEventsMax = 1_000;
const pageGrowth = 10;

/** Requests one page of events, newest first. */
export type ListEvents = (
  page: Partial<Pick<ListEventsRequest, "limit" | "beforeIndex" | "afterIndex">>,
) => Promise<readonly LoggedEvent[]>;

/**
 * Returns all stored events after a log index, newest first. If the request has no filter, the server ignores
 * `afterIndex` and also returns older events. This function therefore requests a single event first, and requests
 * larger pages only as long as all returned events are new.
 */
export async function eventsAfter(list: ListEvents, afterIndex: bigint): Promise<readonly LoggedEvent[]> {
  const found: LoggedEvent[] = [];
  for (let limit = 1; ; limit = Math.min(pageEventsMax, limit * pageGrowth)) {
    const oldest = found.at(-1);
    const page = await list({ limit, afterIndex, ...(oldest && { beforeIndex: oldest.index }) });
    const fresh = page.filter(({ index }) => index > afterIndex);
    found.push(...fresh);
    if (page.length < limit || fresh.length < page.length) return found;
  }
}
