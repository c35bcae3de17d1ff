import { create } from "@bufbuild/protobuf";
import { UnattendedUnlock_Mode, UnattendedUnlockSchema } from "@holdfast/proto/encryption/v1/encryption";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { expect, test } from "vitest";
import { unlockingText } from "./encryption.ts";

const withMaster = (masterId: number) =>
  create(MachineSchema, { masterIds: [masterId], encryption: { hasUnlockSecret: true } });

test.for([
  [UnattendedUnlock_Mode.ALWAYS, true, "Another machine can unlock it."],
  [UnattendedUnlock_Mode.NEVER, true, "It needs an administrator’s approval."],
  [UnattendedUnlock_Mode.ALWAYS, false, "It needs the backup key while no other master is online."],
] as const)("an automatic unlock is promised only if it would happen (%#)", ([mode, isOtherOnline, text]) => {
  const machine = withMaster(1);
  const encryption = { unattended: create(UnattendedUnlockSchema, { mode }) };
  expect(unlockingText(machine, { machines: [machine, withMaster(2)], encryption }, () => isOtherOnline)).toBe(text);
});
