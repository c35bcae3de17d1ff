import { create } from "@bufbuild/protobuf";
import { ClusterEncryptionSchema, Protection } from "@holdfast/proto/encryption/v1/encryption";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { expect, it } from "vitest";
import { checkEncryption } from "./encryption-problems.ts";

const encrypted = { protection: Protection.HOLDFAST, hasDiskKey: true, hasUnlockSecret: true };
const offline = { machine: { liveness: "away", deadSinceMs: 50_000n }, master: { role: "unreachable" } };
const revokedAt = (atMs: number) => ({ revoked: [{ name: "slip", atMs, index: 7 }] });

/** Two encrypted machines. Each row changes "attic" or the cluster. */
it.each<[string, Partial<Record<"machine" | "master" | "view", object>>]>([
  ["", {}],
  ["notice not_encrypted", { machine: { encryption: { protection: Protection.NOT_ENCRYPTED } } }],
  ["", { machine: { encryption: { protection: Protection.DM_CRYPT } } }],
  ["notice not_encrypted", { view: { separateNodeNames: ["shed"] } }],
  ["warning swap_not_encrypted", { machine: { condition: { encryption: { unencryptedSwap: ["/swap"] } } } }],
  ["warning core_dumps_allowed", { machine: { condition: { encryption: { allowsCoreDumps: true } } } }],
  ["notice unlock_needs_key", { machine: { masterIds: [] } }],
  ["warning old_backup_key_needed", { machine: { encryption: { ...encrypted, needsOldBackupKey: true } } }],
  ["warning backup_key_unconfirmed", { view: { isBackupKeyConfirmed: false } }],
  ["warning unlock_secret_remains", { ...offline, view: revokedAt(60_000) }],
  ["", { ...offline, view: revokedAt(1000) }],
])("reports %j in case %#", (expected, attic) => {
  const machines = ["cellar", "attic"].map((name, at) =>
    create(MachineSchema, {
      name,
      liveness: "live",
      masterIds: [at],
      encryption: encrypted,
      ...(at === 1 && attic.machine),
    }),
  );
  const status = create(GetClusterStatusResponseSchema, {
    masters: [{ masterId: 0 }, { masterId: 1, ...attic.master }],
  });
  const cluster = create(ClusterEncryptionSchema, { isInUse: true });
  const encryption = { cluster, isBackupKeyConfirmed: true, separateNodeNames: [], revoked: [], ...attic.view };
  const findings = [...checkEncryption({ status, machines, encryption, voterIds: [], sets: [], nowMs: 0 })];
  expect(findings.map(({ severity, kind }) => `${severity} ${kind}`).join()).toBe(expected);
});
