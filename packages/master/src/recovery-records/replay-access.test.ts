import { asAccount, must, roles, toHex } from "@holdfast/base";
import { decide, recordedPrefixes } from "@holdfast/domain";
import { compareRecords } from "@holdfast/domain/accounts";
import { decideRemoveOrphans } from "@holdfast/domain/changes";
import {
  findMachineBySecret,
  listMachines,
  machineChanged,
  nodeTable,
  outJoinTokenIds,
  readRefusedNodes,
  readRetentionLimitDays,
  readTrashRetention,
} from "@holdfast/domain/cluster";
import {
  accountByEmail,
  areGuestsOff,
  clusterTable,
  isSuspended,
  usersTable,
  type DomainCommand,
} from "@holdfast/domain/kernel";
import { commitFile, DomainWorld, moveEntry } from "@holdfast/domain/testing/domain-world";
import { findFor, inboxTable } from "@holdfast/domain/tree";
import { Intent, type Role } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { rowsWithPrefix } from "../indexes/table-range.ts";
import { judgeRestored, judgeSurvivor } from "../recovery/judge-recovery.ts";
import { checkRestored, History, machineWithId } from "../testing/recorded-history.ts";
import type { TestMaster } from "../testing/test-master.ts";
import { positionOf } from "./recorded-state.ts";

const passwordHash = "$argon2id$v=19$m=1,t=1,p=1$c2FsdA$bmV3";

/**
 * Creates a backup of a cluster in which Ann has one credential of each kind, and has shared a folder with Bob, with a
 * group and through two links.
 */
async function backedUp() {
  const history = new History();
  const { world } = history;
  const { userId, rootId } = history.account;
  const run = (command: DomainCommand) => {
    const result = decide(world.tables, command, asAccount(userId), world.context);
    if (!result.ok) throw new Error(result.error.message);
    world.fold(result.value.events);
    return result.value.outcome;
  };
  const [bob, carol, dan] = [
    world.user("bob@example.org"),
    world.user("carol@example.org"),
    world.user("dan@example.org"),
  ];
  const folderId = world.folder(userId, rootId, "Shared");
  const fileId = world.file(userId, folderId, "secret");
  world.file(carol.userId, carol.rootId, "left behind");
  const danFileId = world.file(dan.userId, dan.rootId, "deleted");
  const share = (entryId: number, granteeId: number, role: Role) =>
    run({ kind: "setShares", userId, entryId, granteeIds: [granteeId], granteeNames: [], role });
  const link = (entryId: number) => {
    const limits = { isUploadOnly: false, passwordHash: "", expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
    run({ kind: "createLink", entryId, tokenSha256: world.token(), sealedToken: Uint8Array.of(1), ...limits });
    return must(
      world.history.findLast((event) => event.kind === "linkCreated"),
      "it was created",
    ).linkId;
  };
  const credential = () => {
    const [session, password, key] = [world.token(), world.token(), world.token()];
    const limits = { userId, isReadOnly: false, folderId: 0, lifetimeMs: 0, mayDeletePermanently: false };
    const client = { channel: "cli", lifetimeMs: 86_400_000, client: "", successfulAttempts: [], address: "" };
    run({ kind: "startSession", tokenSha256: session, userId, ...client });
    run({ kind: "createAppPassword", tokenSha256: password, name: toHex(password), ...limits });
    const secret = { accessKeyId: "A".repeat(20), sealedSecret: key };
    run({ kind: "createS3Key", tokenSha256: key, name: toHex(key), ...limits, ...secret });
    const passkey = { publicKey: key, counter: 0, rpId: "x", name: "key", transports: [] };
    run({ kind: "addPasskey", userId, credentialId: key, ...passkey });
    return { session, password, key };
  };
  run({ kind: "createGroup", name: "Staff" });
  const { groupId } = must(
    world.history.findLast((event) => event.kind === "groupCreated"),
    "it was created",
  );
  run({ kind: "changeGroupMembers", groupId, addedIds: [bob.userId, dan.userId], removedIds: [] });
  run({ kind: "changeUser", userId: carol.userId, isAdmin: true });
  run({ kind: "changeUser", userId, isAdmin: true });
  share(folderId, bob.userId, roles.editor);
  share(folderId, groupId, roles.editor);
  const invite = (...guestEmails: string[]) =>
    run({
      kind: "inviteGuests",
      userId,
      entryId: fileId,
      granteeIds: [],
      granteeNames: [],
      role: roles.viewer,
      guestEmails,
    });
  invite("removed@client.example", "hired@client.example");
  const guestId = must(accountByEmail(world.tables, "removed@client.example"), "the guest exists").userId;
  const made = { guestId, invite, linkIds: [link(folderId), link(fileId)] as const, ...credential() };
  await history.fetch();
  const backup = await history.backUp();
  const ids = { userId, rootId, bob, carol, dan, folderId, fileId, danFileId, groupId };
  return { history, backup, run, share, link, credential, ...made, ...ids };
}

async function recordedRowsOf({ store }: TestMaster): Promise<readonly string[]> {
  const rows: string[] = [];
  for (const prefix of recordedPrefixes)
    for await (const [key, value] of rowsWithPrefix(store, prefix)) rows.push(`${toHex(key)}=${toHex(value)}`);
  return rows;
}

it.each([
  ["appended to", false],
  ["written anew", true],
])("repeats every change of access from records that were %s since the backup", async (_how, isRewrite) => {
  const { history, backup, run, share, link, credential, ...known } = await backedUp();
  const { userId, rootId, bob, carol, dan, folderId, fileId, groupId } = known;
  const { world } = history;
  run({ kind: "removeLink", linkId: known.linkIds[0] });
  run({ kind: "updateLink", linkId: known.linkIds[1], passwordHash, expiresAtMs: world.atMs + 60_000 });
  run({ kind: "removeShare", userId, entryId: folderId, granteeId: bob.userId, granteeName: "" });
  share(folderId, groupId, roles.viewer);
  run({ kind: "changeGroupMembers", groupId, addedIds: [], removedIds: [bob.userId] });
  for (const tokenSha256 of [known.password, known.key]) run({ kind: "endAppPassword", userId, tokenSha256 });
  run({ kind: "removePasskey", userId, credentialId: known.key });
  run({ kind: "changePassword", userId, passwordHash, keepTokenSha256: new Uint8Array() });
  await history.fetch();
  run({ kind: "disableUser", userId: bob.userId });
  run({ kind: "changeUser", userId: carol.userId, isAdmin: false });
  const eve = world.user("eve@example.org");
  run({ kind: "removeUser", userId: carol.userId, heirId: eve.userId });
  world.must({ kind: "purgeEntry", userId: dan.userId, entryId: known.danFileId });
  run({ kind: "removeUser", userId: dan.userId, heirId: 0 });
  world.user("dan@example.org");
  run({ kind: "createTeamFolder", userId, name: "Design", quotaBytes: 0, managerName: "eve@example.org" });
  const laterId = world.folder(userId, rootId, "Later");
  run(moveEntry({ userId, entryId: fileId, targetParentId: laterId }));
  share(laterId, eve.userId, roles.viewer);
  link(laterId);
  credential();
  run({
    kind: "setLinkPolicy",
    policy: { isForbidden: false, requiresPassword: true, requiresExpiry: false, expiryDaysMax: 0 },
  });
  run({ kind: "removeUser", userId: known.guestId, heirId: 0 });
  known.invite("later@client.example");
  const hired = { email: "hired@client.example", name: "", isAdmin: false, quotaBytes: 0, convertsGuest: true };
  run({ kind: "inviteUser", ...hired, tokenSha256: world.token(), lifetimeMs: 60_000 });
  run({ kind: "setGuestPolicy", isOff: true });
  world.apply(decideRemoveOrphans(world.tables, 100));
  await history.fetch({ isRewrite });

  expect(await history.restore(backup)).toEqual(["/Files of carol@example.org/left behind=1", "/Later/secret=1"]);
  expect(await recordedRowsOf(backup)).toEqual(await recordedRowsOf(await history.leader()));
  await checkRestored(backup);
  const mayRead = (readerId: number) =>
    findFor(backup.tables, { userId: readerId, folderId: 0 }, "read", fileId) !== undefined;
  expect([mayRead(eve.userId), mayRead(bob.userId), mayRead(known.guestId)]).toEqual([true, false, false]);
  expect(areGuestsOff(backup.tables)).toBe(true);
});

it.each([
  ["complete", undefined, true],
  ["missing", "recordsMissing", false],
  ["older than the backup", "recordsMissing", false],
  ["from a log that began with an older backup", "recordsMissing", false],
  ["from a log that continued this backup", undefined, true],
  ["without a listing in the middle", "recordsDamaged", false],
  ["damaged after the revocation", "recordsDamaged", true],
  ["torn", "recordsDamaged", true],
])("with records that are %s, the flaw is %s", async (state, flaw, isRevoked) => {
  const { history, run, bob, credential, ...known } = await backedUp();
  if (state === "older than the backup") credential();
  const backup = state === "older than the backup" ? await history.backUp() : known.backup;
  const position = positionOf(backup.tables);
  const countBefore = history.records.length;
  run({ kind: "disableUser", userId: bob.userId });
  if (state.startsWith("from a log"))
    history.world.fold([
      { kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] },
      { kind: "recoveryNoted", ...position, ...(state.includes("older") && { changeNumber: 1 }), witnesses: [] },
    ]);
  await history.fetch({ isRewrite: state.startsWith("from a log") });
  const countAfter = history.records.length;
  credential();
  await history.fetch();
  if (state === "missing") history.records = [];
  if (state === "older than the backup") history.records.length = countBefore;
  if (state === "without a listing in the middle") history.records.splice(countBefore, countAfter - countBefore);
  if (state === "damaged after the revocation") history.records[countAfter] = undefined;
  if (state === "torn") history.records.pop();
  const { access } = await history.recover(backup);
  expect([access.flaw, backup.tables.get(usersTable, [bob.userId])?.isDisabled]).toEqual([flaw, isRevoked]);
});

it("removes a machine and its node again", async () => {
  const history = new History();
  const machine = { ...machineWithId(3), masters: [], nodeIds: [3] };
  history.world.fold([machineChanged(machine, "joined")]);
  const backup = await history.backUp();
  history.world.fold([
    { kind: "nodeRemoved", nodeId: 3, copiesLeft: 0 },
    machineChanged({ ...machine, isRemoved: true }, "was removed"),
  ]);
  await history.fetch();
  await history.recover(backup);
  expect([listMachines(backup.tables), backup.tables.get(nodeTable, [3])?.intent]).toEqual([[], Intent.REMOVED]);
});

it("keeps a node removed although the backup knows a chunk only on that node", async () => {
  const history = new History();
  const { world } = history;
  const { userId, rootId: parentId } = history.account;
  const chunks = world.written(5000);
  world.must(commitFile({ userId, parentId, name: "large", sizeBytes: 5000, chunks }));
  const chunkIds = chunks.map(({ chunkId }) => chunkId);
  world.fold([2, 3].map((nodeId) => ({ kind: "replicaLost", chunkIds, nodeId, reason: "missing", drillId: 0 })));
  await history.fetch();
  const backup = await history.backUp();
  world.fold([
    { kind: "replicaConfirmed", chunkIds, nodeId: 2 },
    { kind: "nodeRemoved", nodeId: 1, copiesLeft: 1 },
  ]);
  await history.fetch();
  await history.recover(backup);
  expect(backup.tables.get(nodeTable, [1])?.intent).toBe(Intent.REMOVED);
});

it("does not repeat Object Lock notifications", async () => {
  const history = new History();
  const { userId, rootId } = history.account;
  const backup = await history.backUp();
  const entryId = history.world.folder(userId, rootId, "vault");
  history.world.fold([{ kind: "versioningSet", entryId, hasObjectLock: true }]);
  await history.fetch();
  await history.recover(backup);
  expect([history.world, backup].map(({ tables }) => tables.get(inboxTable, [userId])?.notifications.length)).toEqual([
    1,
    undefined,
  ]);
});

it("refuses nodes and machines that were removed after the backup, even if they also joined after it", async () => {
  const history = new History();
  await history.fetch();
  const backup = await history.backUp();
  const [nodeUuid, nodeId] = ["f".repeat(32), 9];
  const place = { address: "", ip: "", mac: "", capacityBytes: 0, zone: "", rack: "", joinTokenId: 0 };
  history.world.fold([
    { kind: "nodeJoined", nodeId, nodeUuid, name: "late", ...place },
    { kind: "nodeRemoved", nodeId, copiesLeft: 0 },
    { kind: "nodeRemoved", nodeId: 2, copiesLeft: 0 },
    machineChanged({ ...machineWithId(7), isRemoved: true }, "was removed"),
  ]);
  await history.fetch();
  await history.recover(backup);
  expect([...readRefusedNodes(backup.tables).keys()]).toEqual([backup.tables.get(nodeTable, [2])?.nodeUuid, nodeUuid]);
  expect(findMachineBySecret(backup.tables, Uint8Array.of(7))?.isRemoved).toBe(true);
});

it.each([false, true])("keeps the settings that protect data (records written anew: %s)", async (isRewrite) => {
  const history = new History();
  history.world.fold([{ kind: "replicationChanged", replication: 1 }]);
  await history.fetch();
  const backup = await history.backUp();
  history.world.fold([
    { kind: "retentionLimitChanged", days: 30 },
    { kind: "trashRetentionChanged", days: 0, sinceMs: 1 },
    { kind: "replicationChanged", replication: 3 },
  ]);
  await history.fetch({ isRewrite });
  await history.recover(backup);
  expect(readRetentionLimitDays(backup.tables)).toBe(30);
  expect(readTrashRetention(backup.tables, 1)?.days).toBe(0);
  expect(backup.tables.get(clusterTable, [])?.replication).toBe(3);
});

it("does not count a node that goes offline as a change that a restore could miss", () => {
  const world = new DomainWorld();
  const before = positionOf(world.tables);
  world.fold([{ kind: "nodeDown", nodeId: 1, reason: "silent", drillId: 0 }]);
  expect(positionOf(world.tables)).toEqual(before);
});

/** A cluster of machines with one master each, and a join token. */
function clusterOf(machineCount: number) {
  const world = new DomainWorld();
  world.fold(Array.from({ length: machineCount }, (_, at) => machineChanged(machineWithId(at + 1), "joined")));
  const token = { joinTokenId: 1, tokenSha256: world.token(), expiresAtMs: 9e12, label: "", replacesNodeId: 0 };
  world.fold([{ kind: "joinTokenIssued", ...token, givesKeys: false }]);
  const position = positionOf(world.tables);
  /** Applies a machine's report, and returns whether an existing credential is suspended as a result. */
  const report = (machineId: number, aheadCount: number): boolean => {
    const recorded = { ...position, changeNumber: position.changeNumber + aheadCount };
    world.fold(compareRecords(world.tables, Uint8Array.of(machineId), recorded));
    return isSuspended(world.tables, {});
  };
  const restore = () =>
    world.fold(judgeRestored(world.tables, { position, flaw: undefined, machines: listMachines(world.tables) }).events);
  return { world, position, report, restore };
}

it("suspends nothing on the only machine, but revokes join tokens", () => {
  const { world, restore, report } = clusterOf(1);
  restore();
  expect([report(1, 0), outJoinTokenIds(world.tables)]).toEqual([false, []]);
});

it("suspends credentials until most machines agree, and again if one turns up with newer records", () => {
  const { restore, report } = clusterOf(3);
  restore();
  expect([report(1, 0), report(1, 0), report(9, 0), report(2, -1), report(3, 1)]).toEqual([
    true,
    true,
    true,
    false,
    true,
  ]);
});

it("does not count a machine that has only records from before an earlier recovery", () => {
  const { world } = clusterOf(3);
  const position = { idFloor: 1000, changeNumber: 5 };
  world.fold(judgeRestored(world.tables, { position, flaw: undefined, machines: listMachines(world.tables) }).events);
  world.fold(compareRecords(world.tables, Uint8Array.of(1), position));
  world.fold(compareRecords(world.tables, Uint8Array.of(2), { idFloor: 0, changeNumber: 5 }));
  expect(isSuspended(world.tables, {})).toBe(true);
});

it("does not lift the suspension once a machine has shown newer records", () => {
  const { restore, report } = clusterOf(3);
  restore();
  expect([report(3, 1), report(1, 0), report(2, 0)]).toEqual([true, true, true]);
});

it("suspends credentials when a surviving master is behind its machine's records, or the machine has none", () => {
  const { world, position } = clusterOf(1);
  const ahead = { ...position, changeNumber: position.changeNumber + 1 };
  const reasons = [position, ahead, undefined].map((recorded) => judgeSurvivor(world.tables, recorded).suspension);
  expect(reasons).toEqual([undefined, "recordsNewer", "recordsMissing"]);
});
