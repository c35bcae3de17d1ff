import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { minuteMs, must } from "@holdfast/base";
import {
  Protection,
  RequestUnlockResponse_Verdict as Verdict,
  UnattendedUnlock_Mode as Mode,
  UnlockOutcome,
  type DiskKeyReportSchema,
} from "@holdfast/proto/encryption/v1/encryption";
import { ReportRequestSchema } from "@holdfast/proto/machines/v1/machines";
import { describe, expect, it } from "vitest";
import type { DecideResult } from "../../kernel/decision.ts";
import { ChunkWorld } from "../chunks/testing/chunk-world.ts";
import { decideReport } from "../machines/decide-report.ts";
import { backupKeyTable, listAllMachines, machineChanged } from "../machines/state.ts";
import { decideRefuseUnlock, decideUnattended, decideUnlockNote } from "./decide.ts";
import { judgeUnlock, type UnlockEvidence } from "./judge-unlock.ts";
import { isBackupKeySaved } from "./settings.ts";
import { encryptionOf, findMachineByToken, readEncryptionStatus } from "./state.ts";

const [firstKey = "", secondKey = ""] = ["a", "b"].map((letter) => `age1${letter.repeat(58)}`);
const tokenSha256 = new Uint8Array(32).fill(9);
const nowMs = 1000 * minuteMs;

interface Reported {
  readonly protection?: Protection;
  readonly diskKey?: MessageInitShape<typeof DiskKeyReportSchema>;
  readonly backupRecipient?: string;
  readonly isKeyDeleted?: boolean;
}

/** A cluster whose five nodes belong to one machine. */
function cluster() {
  const world = new ChunkWorld();
  const apply = (decided: DecideResult): readonly string[] | string => {
    if (decided.ok) world.fold(...decided.value.events);
    return decided.ok ? decided.value.events.map(({ kind }) => kind) : decided.error.kind;
  };
  const report = ({
    protection = Protection.HOLDFAST,
    diskKey,
    backupRecipient = "",
    isKeyDeleted = false,
  }: Reported) => {
    const request = create(ReportRequestSchema, {
      name: "attic",
      host: "attic",
      nodeUuids: [1, 2, 3, 4, 5].map((nodeId) => `${nodeId}`.padStart(32, "0")),
      condition: { encryption: { protection } },
      backupKey: { isDeleted: isKeyDeleted },
      backupRecipient,
      diskKey,
    });
    const encryptedSecret = diskKey?.newTokenSha256 && Uint8Array.of(1);
    const proof = { isAdmitted: true, credentialSha256: undefined };
    const context = { secretSha256: new Uint8Array(32), proof, atMs: world.atMs, members: [], isAway: () => false };
    return apply(decideReport(world.tables, request, { ...context, encryptedSecret }));
  };
  const machine = () => must(listAllMachines(world.tables)[0], "the machine has reported");
  const judge = (evidence: Partial<UnlockEvidence>) =>
    judgeUnlock(world.tables, machine(), { offlineMs: 0, isRunning: false, isApproved: false, nowMs, ...evidence });
  return { world, apply, report, machine, judge };
}

function encryptedCluster() {
  const made = cluster();
  made.report({ diskKey: { newTokenSha256: tokenSha256, confirmedRecipient: firstKey } });
  return made;
}

describe("a locked machine", () => {
  it.each([
    [Mode.UNSPECIFIED, { offlineMs: 30 * minuteMs }, Verdict.GRANTED],
    [Mode.UNSPECIFIED, { offlineMs: 30 * minuteMs + 1 }, Verdict.NEEDS_APPROVAL],
    [Mode.UNSPECIFIED, { offlineMs: undefined }, Verdict.NEEDS_APPROVAL],
    [Mode.UNSPECIFIED, { offlineMs: undefined, isApproved: true }, Verdict.GRANTED],
    [Mode.ALWAYS, { offlineMs: undefined }, Verdict.GRANTED],
    [Mode.ALWAYS, { isRunning: true, isApproved: true }, Verdict.STILL_RUNNING],
    [Mode.NEVER, { offlineMs: 0 }, Verdict.NEEDS_APPROVAL],
    [Mode.NEVER, { isApproved: true }, Verdict.GRANTED],
  ])("in mode %i with %j gets the verdict %i", (mode, evidence, verdict) => {
    const { world, apply, judge } = encryptedCluster();
    apply(decideUnattended(world.tables, { mode, limitMs: 30 * minuteMs }));
    expect(judge(evidence)).toBe(verdict);
  });

  it("may stay offline during maintenance, but only if that began before its time was up", () => {
    const verdictFor = (beganAgoMs: number, endsInMs: number) => {
      const { world, judge } = encryptedCluster();
      world.atMs = nowMs - beganAgoMs;
      world.fold({ kind: "maintenanceStarted", nodeId: 1, endsAtMs: nowMs + endsInMs, reason: "" });
      return judge({ offlineMs: 120 * minuteMs });
    };
    const verdicts = [verdictFor(90 * minuteMs, 0), verdictFor(89 * minuteMs, 0), verdictFor(130 * minuteMs, -1)];
    expect(verdicts).toEqual([Verdict.GRANTED, Verdict.NEEDS_APPROVAL, Verdict.NEEDS_APPROVAL]);
  });

  it("gets nothing after a refusal, a removal or a restore, even with approval", () => {
    const [refused, removed, restored] = [encryptedCluster(), encryptedCluster(), encryptedCluster()];
    refused.apply(decideRefuseUnlock(refused.world.tables, 1));
    removed.world.fold(machineChanged({ ...removed.machine(), isRemoved: true }, "was removed"));
    restored.world.fold({ kind: "clusterRecovered", idFloor: 1e9, grantedChunkIds: [] });
    for (const { judge } of [refused, removed, restored]) expect(judge({ isApproved: true })).toBe(Verdict.REVOKED);
    expect(encryptionOf(removed.world.tables, 1).encryptedSecret).toHaveLength(0);
    expect(findMachineByToken(removed.world.tables, tokenSha256)?.name).toBe("attic");
    restored.report({ diskKey: { newTokenSha256: new Uint8Array(32) } });
    expect(restored.judge({})).toBe(Verdict.GRANTED);
  });
});

it("records nothing for a machine without encryption", () => {
  expect(cluster().report({ protection: Protection.NOT_ENCRYPTED })).toEqual(["machineChanged"]);
});

it("says that all machines are encrypted only while that is known of every machine and node", () => {
  const { world, report } = cluster();
  const status = () => readEncryptionStatus(world.tables);
  expect(status().areAllEncrypted).toBe(false);
  report({ protection: Protection.DM_CRYPT });
  expect([status().areAllEncrypted, report({ protection: Protection.DM_CRYPT })]).toEqual([true, []]);
  report({ protection: Protection.UNSPECIFIED });
  const place = { address: "attic:9", ip: "", mac: "", capacityBytes: 1, zone: "", rack: "", joinTokenId: 0 };
  world.fold({ kind: "nodeJoined", nodeId: 6, nodeUuid: "6".repeat(32), name: "shed", ...place });
  expect(status()).toEqual({ areAllEncrypted: false, unencryptedNames: ["attic", "shed"] });
});

it("counts a new backup key as saved only after it has been entered and deleted from the cluster", () => {
  const { world, report } = encryptedCluster();
  expect(world.tables.get(backupKeyTable, [])).toEqual({ recipient: firstKey, holderId: 0 });
  const steps: readonly Reported[] = [
    { diskKey: { confirmedRecipient: firstKey } },
    { diskKey: { confirmedRecipient: firstKey }, backupRecipient: secondKey },
    { diskKey: { confirmedRecipient: secondKey } },
    { diskKey: { confirmedRecipient: secondKey }, isKeyDeleted: true },
  ];
  expect(steps.map((step) => (report(step), isBackupKeySaved(world.tables)))).toEqual([true, false, false, true]);
});

it("does not rely on a backup key that a restore has brought back, until a machine confirms it again", () => {
  const { world, report } = encryptedCluster();
  world.fold({ kind: "clusterRecovered", idFloor: 1e9, grantedChunkIds: [] });
  const isSavedAfter = (confirmedRecipient: string) => (
    report({ diskKey: { confirmedRecipient } }),
    isBackupKeySaved(world.tables)
  );
  expect([secondKey, firstKey].map(isSavedAfter)).toEqual([false, true]);
});

it("records an unlock once, however many masters note it, unless it comes from another address", () => {
  const { world, apply } = encryptedCluster();
  world.atMs = nowMs;
  const note = (outcome: UnlockOutcome, address: string, ageMs: number) =>
    apply(decideUnlockNote(world.tables, { machineId: 1, outcome, address, ageMs }, nowMs)).length;
  const { UNATTENDED, AFTER_APPROVAL, REVOKED } = UnlockOutcome;
  expect([note(UNATTENDED, "a", 9000), note(AFTER_APPROVAL, "a", 8000), note(UNATTENDED, "b", 8000)]).toEqual([
    1, 0, 1,
  ]);
  expect([note(REVOKED, "b", minuteMs), note(REVOKED, "b", 0)]).toEqual([1, 0]);
  expect(encryptionOf(world.tables, 1).lastUnlockedAtMs).toBe(nowMs - 8000);
});
