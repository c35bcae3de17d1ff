import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { EntryKind, EntrySchema, PastStateSchema, Role } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { pastEntryFromWire } from "../../model/past-entry.ts";
import { isRestorable, restoreSteps } from "./restore-steps.ts";

function pastItem(past: MessageInitShape<typeof PastStateSchema>, more: { kind?: EntryKind; role?: Role } = {}) {
  const fields = { entryId: 7n, parentId: 3n, name: "Plan", kind: EntryKind.FILE, versionId: 9n };
  return pastEntryFromWire(create(EntrySchema, { ...fields, past: create(PastStateSchema, past), ...more }), 1000);
}
const folder = { kind: EntryKind.FOLDER };

test("only editors can restore, and only an item that differs from the present", () => {
  const changed = { hasChanged: true };
  const allowed = [pastItem(changed), pastItem(changed, { role: Role.EDITOR }), pastItem({ isDeleted: true }, folder)];
  expect(allowed.map(isRestorable)).toEqual([true, true, true]);
  const refused = [
    pastItem({}),
    pastItem(changed, folder),
    pastItem(changed, { role: Role.COMMENTER }),
    pastItem({ ...changed, isContentMissing: true }),
  ];
  expect(refused.map(isRestorable)).toEqual([false, false, false, false]);
});

test("a file that was overwritten, renamed and deleted gets its content and its place back", () => {
  const file = pastItem({ hasChanged: true, hasMoved: true, isDeleted: true });
  expect(restoreSteps(file, pastItem({}, folder))).toEqual({
    leavesTrash: true,
    versionId: 9,
    target: { parentId: 3, name: "Plan" },
  });
});

test("nothing is moved into a folder that is in the trash", () => {
  const deletedFolder = pastItem({ isDeleted: true }, folder);
  expect(restoreSteps(pastItem({ hasMoved: true }), deletedFolder)).toBeUndefined();
  expect(restoreSteps(pastItem({ hasMoved: true, isDeleted: true }), deletedFolder)?.target?.parentId).toBe(0);
});
