import { create } from "@bufbuild/protobuf";
import { LoggedEventSchema } from "@holdfast/proto/master/v1/status";
import { expect, test } from "vitest";
import { eventsAfter, type ListEvents } from "./events-after.ts";

const newestFirst = Array.from({ length: 3000 }, (_, age) => create(LoggedEventSchema, { index: BigInt(3000 - age) }));

/** Answers as the server does without a filter, which means that it ignores `afterIndex`. */
function server() {
  const sent = { count: 0 };
  const list: ListEvents = async ({ limit, beforeIndex }) => {
    const page = newestFirst.filter(({ index }) => beforeIndex === undefined || index < beforeIndex).slice(0, limit);
    sent.count += page.length;
    return page;
  };
  return { list, sent };
}

test.each([0, 500])("a burst of several pages after index %i is returned completely", async (shownIndex) => {
  const events = await eventsAfter(server().list, BigInt(shownIndex));
  expect(events).toHaveLength(3000 - shownIndex);
  expect(events.every((event, position) => event === newestFirst[position])).toBe(true);
});

test("a poll that finds nothing new fetches a single event", async () => {
  const { list, sent } = server();
  expect(await eventsAfter(list, 3000n)).toEqual([]);
  expect(sent.count).toBe(1);
});
