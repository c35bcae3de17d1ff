import { expect, it } from "vitest";
import { explainLimit } from "./limit.ts";

const running = {
  targets: ["a", "b", "b"],
  dueInMs: 0,
  bytesPerSecond: 100,
  bytesPerSecondMax: 100,
  yielding: undefined,
};

it.each([
  [{ targets: [], dueInMs: 540_000 }, "Repair starts in 9 minutes"],
  [{ targets: [] }, "waiting for a node"],
  [{ yielding: "c" }, "throttled to keep reads on c fast"],
  [{ bytesPerSecond: 190 }, "its limit of 100 B/s"],
  [{}, "b has the most to copy"],
])("says what limits repair: %j", (moment, text) => {
  expect(explainLimit({ ...running, ...moment })).toContain(text);
});
