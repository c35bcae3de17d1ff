import { expect, test, vi } from "vitest";
import type { LogIndex, PeerId } from "../../core/types.ts";
import type { ReceivedSnapshot } from "./received-snapshot.ts";
import { SnapshotInstaller } from "./snapshot-installer.ts";

test("an offer is answered even if the refused snapshot cannot be discarded", async () => {
  const [applier, store] = [{ quiesce: vi.fn() }, { intend: vi.fn() }];
  const installer = new SnapshotInstaller({ self: 1 as PeerId, applier, store, post: vi.fn() });
  const installation = { discard: () => Promise.reject(new Error("the disk failed")) };
  const onAnswer = vi.fn();
  void installer.offer({ meta: { index: 5 }, installation } as unknown as ReceivedSnapshot).then(onAnswer);
  await expect(installer.decided(undefined, 4 as LogIndex)).rejects.toThrow("the disk failed");
  expect(onAnswer).toHaveBeenCalledWith(false);
});
