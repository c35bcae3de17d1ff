import { setTimeout as delay } from "node:timers/promises";
import type { LoggedEvent } from "@holdfast/proto/master/v1/status";
import { defineCommand } from "../command.ts";
import { formatTime, isoTime, stdoutUntilClosed } from "../output.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText, oneOf, wholeNumber } from "../values.ts";

const limitMax = 1_000;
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
    const limit = Math.min(limitMax, given.limit);
    if (given.follow) stdoutUntilClosed();
    // The log index of the newest event that was printed. It is 0 until there is one.
    let shownIndex = 0n;
    for (;;) {
      const isFirst = shownIndex === 0n;
      const page = { ...filter, limit: isFirst ? limit : limitMax, afterIndex: shownIndex };
      const { events } = await withRetries(() => session.admin.listEvents(page));
      // The server never splits the events of one log entry, so it may return more than the limit.
      const fresh = isFirst ? events.slice(0, limit) : events.filter(({ index }) => index > shownIndex);
      for (const event of fresh.reverse()) {
        const { index, atMs, actor, type, summary, detail, kind, severity, drillId } = event;
        const at = isoTime(atMs);
        output.record({ index, at, actor, type, summary, detail, kind, severity, drillId: drillId || undefined });
        output.line(lineOf(event));
      }
      shownIndex = events[0]?.index ?? shownIndex;
      if (!given.follow) return;
      await delay(pollMs, undefined, { signal });
    }
  },
});

function lineOf({ atMs, severity, summary, detail, drillId }: LoggedEvent): string {
  const mark = (severity === "info" ? "" : severity).padEnd(8);
  const rest = `${detail === "" ? "" : ` (${detail})`}${drillId === 0n ? "" : "  [drill]"}`;
  return `${formatTime(atMs)}  ${mark}  ${summary}${rest}`;
}
