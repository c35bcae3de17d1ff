import { expect, test } from "vitest";
import { judgeFolder, planBackupKeys } from "./plan.ts";

test.each([
  ["none", undefined, false, false, "unmanaged"],
  ["unlocked", undefined, false, true, "unmanaged"],
  ["locked", "folder", false, false, "locked"],
  ["locked", undefined, true, false, "keyLost"],
  ["unlocked", "folder", false, true, "unlocked"],
  ["none", "volume", true, true, "unlocked"],
  ["none", "volume", true, false, "dataMissing"],
  ["none", undefined, true, false, "dataMissing"],
  ["unlocked", "folder", true, false, "dataMissing"],
  ["none", "folder", true, true, "mismatch"],
  ["unlocked", undefined, true, true, "keyUnreadable"],
] as const)(
  "encryption %s, record %s, unlock files %s and content %s mean %s",
  (encryption, record, hasUnlockFiles, hasContent, state) => {
    expect(judgeFolder({ encryption, record, hasUnlockFiles, hasContent })).toBe(state);
  },
);

test("the last saved backup key stays until a newer one is saved, however often the key changes", () => {
  let ids: readonly string[] = ["saved"];
  for (let change = 1; change <= 9; change++) ids = planBackupKeys(ids, `key ${change}`, false);
  expect(ids).toEqual(["saved", "key 6", "key 7", "key 8", "key 9"]);
  expect([planBackupKeys(ids, "key 9", false), planBackupKeys(ids, "", true)]).toEqual([ids, ids]);
  expect(planBackupKeys(ids, "key 9", true)).toEqual(["key 9"]);
});
