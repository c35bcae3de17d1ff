import { create } from "@bufbuild/protobuf";
import { dayMs, groupCommandsMax, roles } from "@holdfast/base";
import type { DomainCommand } from "@holdfast/domain/kernel";
import { commitFile, createUser } from "@holdfast/domain/testing/domain-world";
import {
  ExecuteGroupRequestSchema,
  ExecuteRequestSchema,
  type ExecuteGroupResponse,
} from "@holdfast/proto/master/v1/commands";
import { errorKindFromWire, type ServedService } from "@holdfast/rpc";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { callService } from "../testing/call-service.ts";
import { createFolder, dumpRows, TestMaster } from "../testing/test-master.ts";
import { principalOfUser } from "../testing/wire-principal.ts";
import { ClientScheduler } from "./client-scheduler.ts";
import { createCommandService } from "./command-service.ts";

let master: TestMaster;
let commands: ServedService;
let userId: number;
let rootId: number;
const untilRecorded = vi.fn(async () => undefined);

beforeEach(async () => {
  master = new TestMaster();
  ({ userId, rootId } = await master.initialise());
  const { store, handler } = master;
  const freedSpace = { isComing: () => false, isComingFromFiles: () => false };
  commands = createCommandService({
    store,
    scheduler: new ClientScheduler({ clock: master.clock, timers: { after: () => ({ cancel: () => undefined }) } }),
    submitter: handler,
    planInPlace: () => ({ isLowOnSpace: false, packId: undefined, blockedBytes: 0 }),
    guarded: handler,
    freedSpace,
    leaderTerm: () => 1,
    staging: { stagedBytesMax: () => 4096 },
    revocations: { untilRecorded },
  });
});

describe("command service", () => {
  const execute = (fields: object) =>
    callService<{ outcome: { entryId: bigint }; index: bigint }>(
      commands,
      "execute",
      create(ExecuteRequestSchema, { principal: principalOfUser({ userId: BigInt(userId) }), ...fields }),
    );
  const folder = { command: { case: "createFolder", value: { parentId: 0n, name: "x", userId: 0n } } } as const;

  it("executes commands", async () => {
    const command = {
      command: { case: "createFolder", value: { parentId: BigInt(rootId), name: "x", userId: BigInt(userId) } },
    } as const;
    const first = await execute({ requestId: "r", actor: "user:1", command });
    expect(first.outcome.entryId).toBeGreaterThan(0n);
    expect(await execute({ requestId: "r", actor: "user:1", command })).toEqual(first);
  });

  it("ignores a late copy of a request that found nothing to delete or to give access to", async () => {
    const send = (requestId: string, kind: string, fields: object) => {
      const command = { command: { case: kind, value: { userId: BigInt(userId), ...fields } } };
      return execute({ requestId, hasClientId: true, actor: "user:1", command });
    };
    const idOf = async (command: DomainCommand) => BigInt((await master.execute(command)).outcome.userId ?? 0);
    const bobId = await idOf(createUser({ email: "bob@example.org" }));
    const groupId = await idOf({ kind: "createGroup", name: "Board" });
    const { entryId } = (await send("folder", "createFolder", { parentId: BigInt(rootId), name: "x" })).outcome;
    const file = { parentId: BigInt(rootId), name: "file", conflict: 2, sizeBytes: 1n };
    const fileId = (await send("file", "commitFile", { ...file, inlineContent: Uint8Array.of(1) })).outcome.entryId;
    await send("comment", "addComment", { entryId: fileId, text: "Draft" });
    const comment = { entryId: fileId, commentId: 1n };
    for (const [kind, fields, laterKind, laterFields] of [
      ["changeGroupMembers", { groupId, addedIds: [bobId] }, "changeGroupMembers", { groupId, removedIds: [bobId] }],
      ["setShares", { entryId, granteeIds: [bobId], role: roles.viewer }, "removeShare", { entryId, granteeId: bobId }],
      ["editComment", { ...comment, text: "Draft" }, "editComment", { ...comment, text: "Final" }],
      [
        "purgeOlderVersions",
        { replacedBeforeMs: 2n ** 50n },
        "commitFile",
        { ...file, inlineContent: Uint8Array.of(2) },
      ],
      ["emptyTrash", {}, "trashEntry", { entryId }],
    ] as const) {
      await send(`first-${kind}`, kind, fields);
      await send(`late-${kind}`, kind, fields);
      await send(`after-${kind}`, laterKind, laterFields);
      const entryCount = master.raft.log.length;
      await send(`late-${kind}`, kind, fields);
      expect.soft(master.raft.log.length, kind).toBe(entryCount);
    }
  });

  it("denies a file command that has a user id but no principal, instead of running it as the cluster", async () => {
    const send = (command: object) =>
      execute({ requestId: "r", actor: "user:1", principal: undefined, command: { command } });
    const purge = { case: "purgeEntry", value: { entryId: BigInt(rootId), userId: 99n } };
    await expect(send(purge)).rejects.toThrow("does not identify its sender");
    await expect(send({ case: "endUserSessions", value: { userId: BigInt(userId) } })).resolves.toBeDefined();
  });

  it("decides a burst of commands a few at a time, and responds to all of them", async () => {
    const { handler } = master;
    const submit = handler.submit.bind(handler);
    let inFlightMax = 0;
    handler.submit = (submission) => {
      inFlightMax = Math.max(inFlightMax, handler.inFlightCount());
      return submit(submission);
    };
    const burst = Array.from({ length: 300 }, (_, number) => {
      const value = { parentId: BigInt(rootId), name: `${number}`, userId: BigInt(userId) };
      return execute({
        requestId: `r${number}`,
        actor: "user:1",
        command: { command: { case: "createFolder", value } },
      });
    });
    expect(new Set((await Promise.all(burst)).map(({ outcome }) => outcome.entryId)).size).toBe(300);
    expect(inFlightMax).toBeLessThanOrEqual(32);
  });

  it("refuses an account that has a thousand waiting calls, and serves other accounts first", async () => {
    const command = { command: { case: "emptyTrash", value: { userId: BigInt(userId) } } };
    const principal = { kind: { case: "account", value: { userId: BigInt(userId) } } };
    const send = (number: number) => execute({ requestId: `r${number}`, actor: "user:1", principal, command });
    const ofOtherAccount = principalOfUser({
      userId: BigInt((await master.execute(createUser({ email: "bob@example.org" }))).outcome.userId ?? 0),
    });
    let answeredCount = 0;
    const flood = Array.from({ length: 1100 }, (_, number) => send(number).then(() => answeredCount++));
    const ofOther = execute({ requestId: "other", actor: "user:1", principal: ofOtherAccount, command }).then(
      () => answeredCount,
    );
    const results = await Promise.allSettled(flood);
    expect(await ofOther).toBeLessThan(64);
    const refusals = results.flatMap((result): unknown[] => (result.status === "rejected" ? [result.reason] : []));
    expect(refusals).toHaveLength(1100 - 1024 - 32);
    expect(refusals[0]).toMatchObject({ kind: "tooBusy" });
    await expect(send(4200)).resolves.toBeDefined();
  });

  it.each([
    ["no command", { requestId: "r", actor: "user:1" }],
    ["empty command", { requestId: "r", actor: "user:1", command: {} }],
    ["no request id", { actor: "user:1", command: folder }],
    ["no actor", { requestId: "r", command: folder }],
    ["actor with blanks", { requestId: "r", actor: "user 1", command: folder }],
    ["long actor", { requestId: "r", actor: "u".repeat(200), command: folder }],
    [
      "huge id",
      { requestId: "r", actor: "u", command: { command: { case: "trashEntry", value: { entryId: 2n ** 63n } } } },
    ],
  ])("refuses %s", async (_why, request) => {
    await expect(execute(request)).rejects.toMatchObject({ kind: "invalidArgument" });
  });
});

describe("a group of deletions and moves", () => {
  type Member = readonly [kind: string, fields: object];
  let requestCount = 0;
  const requestOf = ([kind, fields]: Member): object => ({
    requestId: `member-${++requestCount}`,
    actor: `user:${userId}`,
    principal: principalOfUser({ userId: BigInt(userId) }),
    command: { command: { case: kind, value: { userId: BigInt(userId), ...fields } } },
  });
  const executeGroup = async (...members: readonly Member[]) => {
    const group = create(ExecuteGroupRequestSchema, { requests: members.map(requestOf) });
    const { answers } = await callService<ExecuteGroupResponse>(commands, "executeGroup", group);
    return answers.map(({ answer }) => (answer.case === "refusal" ? errorKindFromWire(answer.value.kind) : "done"));
  };
  const add = async (command: DomainCommand) => BigInt((await master.execute(command)).outcome.entryId ?? 0);
  const addFolder = (name: string, parentId = BigInt(rootId)) => add(createFolder(userId, Number(parentId), name));
  const addFile = (name: string, parentId = BigInt(rootId)) =>
    add(commitFile({ userId, parentId: Number(parentId), name, sizeBytes: 1, inlineContent: Uint8Array.of(1) }));
  const move = (entryId: bigint, targetName: string, targetParentId = BigInt(rootId)): Member => [
    "moveEntry",
    { entryId, targetParentId, targetName },
  ];

  it("changes an item only once, so that the leader counts the same mass changes as a follower", async () => {
    const [a, b, c] = [await addFile("a"), await addFile("b"), await addFile("c")];
    master.clock.nowMs += 2 * dayMs;
    const purges = [a, b, c].map((entryId): Member => ["purgeEntry", { entryId }]);
    const answers = await executeGroup(["trashEntry", { entryId: a }], move(b, "renamed"), ...purges);
    const follower = new TestMaster();
    await follower.stateMachine.apply(master.raft.log, master.stateMachine.appliedIndex());
    expect(await dumpRows(master.store)).toEqual(await dumpRows(follower.store));
    expect(answers).toEqual(["done", "done", "tooBusy", "tooBusy", "done"]);
  });

  it("waits until a revocation is recorded, even if the next command would delete the former folder", async () => {
    const shared = await addFolder("shared");
    const inner = await addFolder("inner", shared);
    const file = await addFile("file", inner);
    const { userId: bobId = 0 } = (await master.execute(createUser({ email: "bob@example.org" }))).outcome;
    const share = { entryId: shared, granteeIds: [BigInt(bobId)], role: roles.viewer };
    await callService(commands, "execute", create(ExecuteRequestSchema, requestOf(["setShares", share])));
    untilRecorded.mockClear();
    const answers = await executeGroup(move(file, "file"), ["trashEntry", { entryId: inner }]);
    expect(untilRecorded).toHaveBeenCalledOnce();
    expect(answers).toEqual(["done", "tooBusy"]);
  });

  it("commits the commands that fit into a slice, and leaves out the others", async () => {
    let folderId = BigInt(rootId);
    for (let depth = 0; depth < 30; depth++) folderId = await addFolder("deep", folderId);
    const members: Member[] = [];
    for (let number = 0; number < groupCommandsMax; number++)
      members.push(["purgeEntry", { entryId: await addFile(`${number}`, folderId) }]);
    // Together, they cost more than a slice, but much less than the budget of a step.
    expect((await executeGroup(...members)).join(" ")).toMatch(/^(done ){32,}(tooBusy ?)+$/);
  });

  it.each<Member>([
    ["createFolder", { name: "x" }],
    ["moveEntry", { createParents: true }],
    ["deleteObjects", { objects: [{ key: "a" }, { key: "b" }] }],
  ])("does not admit %s with %o", async (...member) => {
    await expect(executeGroup(["trashEntry", {}], member)).rejects.toMatchObject({ kind: "invalidArgument" });
  });
});
