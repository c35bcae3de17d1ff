import { setTimeout as delay } from "node:timers/promises";
import type { LoggedEvent } from "@holdfast/proto/master/v1/status";
import { eventsAfter, pageEventsMax, type ListEvents } from "../../admin/events-after.ts";
import { defineCommand } from "../../command.ts";
import { formatTime, isoTime, stdoutUntilClosed } from "../../output.ts";
import { openSession } from "../../session.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText, oneOf, wholeNumber } from "../../values.ts";

/** Log indexes start at 1. */
const beforeFirstIndex = 0n;
const pollMs = 1_000;

export const adminEvents = defineCommand({
  name: "admin events",
  summary: "show the cluster's event log, newest last",
  details: "Every filter implies --cluster.",
  options: {
    follow: { short: "f", help: "keep printing new events" },
    limit: { value: wholeNumber(), default: "50", help: "the number of past events to show, up to 1000" },
    cluster: { help: "hide events about individual files and replicas" },
    kind: {
      value: { ...oneOf("failure", "election", "repair", "change", "account"), name: "KIND" },
      isRepeated: true,
      help: "show only this kind of event: failure, election, repair, change or account",
    },
    machine: { value: anyText("MACHINE", "machine"), help: "show only events about this machine and its processes" },
    node: { value: anyText("NODE", "node"), help: "show only events about this node" },
    text: { value: anyText(), help: "show only events that contain all of these words" },
  },
  examples: ["holdfast admin events --cluster -f", "holdfast admin events --machine attic --kind failure"],
  async run(given, { output, signal }) {
    const session = await openSession();
    const { cluster: isClusterOnly, machine = "", node = "", text = "" } = given;
    const filter = { isClusterOnly, kinds: [...given.kind], machine, node, text };
    const list: ListEvents = async (page) =>
      (await withRetries(() => session.admin.listEvents({ ...filter, ...page }), signal)).events;
    const print = (newestFirst: readonly LoggedEvent[]): void => {
      for (const event of newestFirst.toReversed()) {
        const { index, atMs, actor, type, summary, detail, kind, severity, drillId } = event;
        const at = isoTime(atMs);
        output.record({ index, at, actor, type, summary, detail, kind, severity, drillId: drillId || undefined });
        output.line(lineOf(event));
      }
    };
    if (given.follow) stdoutUntilClosed();
    const limit = Math.min(pageEventsMax, given.limit);
    // The server never splits the events of one log entry, so it may return more than the limit.
    let events: readonly LoggedEvent[] = (await list({ limit })).slice(0, limit);
    print(events);
    let shownIndex = beforeFirstIndex;
    while (given.follow) {
      shownIndex = events[0]?.index ?? shownIndex;
      await delay(pollMs, undefined, { signal });
      events = await eventsAfter(list, shownIndex);
      print(events);
    }
  },
});

function lineOf({ atMs, severity, summary, detail, drillId }: LoggedEvent): string {
  const mark = (severity === "info" ? "" : severity).padEnd(8);
  const rest = `${detail === "" ? "" : ` (${detail})`}${drillId === 0n ? "" : "  [drill]"}`;
  return `${formatTime(atMs)}  ${mark}  ${summary}${rest}`;
}
