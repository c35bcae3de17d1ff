import type { Snapshot } from "@holdfast/offsite";
import { expect, test } from "vitest";
import { findOwn, type OwnHistory } from "./diverged-snapshots.ts";

test("a restored cluster expires the snapshots up to the restored one, but no later or foreign ones", () => {
  const writers = { foreign: "other", unlisted: "old", listed: "old", restored: "old", lost: "old", current: "new" };
  const snapshots = Object.entries(writers).map(([id, writerId], sequence) => ({ id, runId: id, writerId, sequence }));
  const known = [
    { snapshotId: "foreign", isForeign: true },
    { snapshotId: "listed", isForeign: false },
  ];
  const history = { writerId: "new", ownRunIds: ["restored", "current"], knownContents: { snapshots: known } };
  const own = findOwn(history as unknown as OwnHistory, snapshots as Snapshot[]);
  expect(own.map(({ id }) => id)).toEqual(["unlisted", "listed", "restored", "current"]);
});
