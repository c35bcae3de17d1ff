import { expect, test } from "vitest";
import type { PeerId } from "../../core/types.ts";
import { Bootstrap, joiningStart } from "./bootstrap.ts";

test("new folders found a group, unless it is known to exist", () => {
  const self = { id: 1 as PeerId, incarnation: "a" };
  const options = { self, others: [], founding: joiningStart, hasSnapshots: true, confirmationTicksMax: 1 };
  const decide = (isFounded: boolean) =>
    new Bootstrap({ ...options, joinState: "undecided", isFounded }).decide()?.joinState;
  expect([decide(false), decide(true)]).toEqual(["member", undefined]);
});
