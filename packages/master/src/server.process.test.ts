import { rm } from "node:fs/promises";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  CommandService,
  type CommandSchema,
  ExecuteRequestSchema,
  type ExecuteResponse,
} from "@holdfast/proto/master/v1/commands";
import { ListFolderRequestSchema } from "@holdfast/proto/master/v1/entries";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { afterEach, expect, inject, test } from "vitest";
import { waitFor } from "../../../tests/harness/src/wait-for.ts";
import { ProcessMasters } from "../test/process-masters.ts";
import { principalOfUser } from "./testing/wire-principal.ts";

let masters: ProcessMasters | undefined;

afterEach(async () => {
  await masters?.destroy();
  masters = undefined;
});

type CommandInit = NonNullable<MessageInitShape<typeof CommandSchema>["command"]>;

function execute(cluster: ProcessMasters, requestId: string, command: CommandInit): Promise<ExecuteResponse> {
  const request = create(ExecuteRequestSchema, {
    requestId,
    actor: "gateway:test",
    principal: principalOfUser(command.value),
    command: { command },
  });
  return cluster.caller.call(CommandService, (client, options) => client.execute(request, options), {
    timeoutMs: 90_000,
  });
}

// CI covers the same behaviour in server.sim.test.ts, and with real processes in its chaos runs.
if (inject("isSoak"))
  test("real masters: execute, read, survive kill -9 of the leader under load and of all masters, and stop cleanly", async () => {
    const cluster = (masters = await ProcessMasters.create(3));
    cluster.startAll();
    await cluster.leader();
    const user = await execute(cluster, "user", {
      case: "createUser",
      value: { email: "a@b.example", passwordHash: "$argon2id$x" },
    });
    const { userId = 0n, entryId: folderId = 0n } = user.outcome ?? {};
    const makeFolder = (number: number): Promise<ExecuteResponse> =>
      execute(cluster, `folder-${number}`, {
        case: "createFolder",
        value: { parentId: folderId, name: `folder ${number}`, userId },
      });
    await Promise.all(Array.from({ length: 100 }, (_, number) => makeFolder(number)));

    const underLoad = Promise.all(Array.from({ length: 200 }, (_, number) => makeFolder(100 + number)));
    const leader = await cluster.leader();
    await cluster.machineOf(leader).kill();
    await underLoad;
    cluster.start(leader);

    for (const id of cluster.ids)
      await cluster
        .machineOf(id)
        .kill()
        .catch(() => undefined);
    cluster.startAll();
    const repeated = await makeFolder(7);
    expect(repeated.outcome?.entryId).toBeGreaterThan(0n);
    const list = await cluster.caller.call(QueryService, (client, options) =>
      client.listFolder(
        create(ListFolderRequestSchema, { folderId, principal: principalOfUser({ userId }), limit: 1000 }),
        options,
      ),
    );
    expect(list.totalCount).toBe(300);
    expect(new Set(list.entries.map((entry) => entry.name)).size).toBe(300);
    expect((await cluster.agreed()).size).toBe(1);
    const readRoles = async (): Promise<readonly string[]> => {
      const status = await cluster.caller.call(QueryService, (client, options) =>
        client.getClusterStatus(create(GetClusterStatusRequestSchema), options),
      );
      return status.masters.map((master) => master.role).toSorted();
    };
    // The leader caches the other masters' answers for a second, so the last one to start can still be missing.
    await expect.poll(readRoles).toEqual(["follower", "follower", "leader"]);
    for (const id of cluster.ids) expect(await cluster.machineOf(id).stop()).toBe(0);
  });

test("a master recovers automatically after its data folder was deleted, while stopped or running", async () => {
  const cluster = (masters = await ProcessMasters.create(3));
  cluster.startAll();
  await cluster.leader();
  const { outcome } = await execute(cluster, "user", {
    case: "createUser",
    value: { email: "a@b.example", passwordHash: "$argon2id$x" },
  });
  const owner = { userId: outcome?.userId ?? 0n, parentId: outcome?.entryId ?? 0n };
  const work = { isOver: false, folders: 0 };
  const working = (async (): Promise<void> => {
    while (!work.isOver) {
      await execute(cluster, `f${work.folders}`, {
        case: "createFolder",
        value: { ...owner, name: `f ${work.folders}` },
      });
      work.folders++;
    }
  })();
  const isBack = async (id: number): Promise<boolean> => {
    const [own, leading] = [await cluster.status(id), await cluster.status(await cluster.leader())];
    const isCaughtUp = (own?.master?.appliedIndex ?? 0n) + 50n > (leading?.master?.appliedIndex ?? 0n);
    // A master that has become a voter again can win an election before it is seen as a follower.
    return ["follower", "leader"].includes(own?.master?.role ?? "") && isCaughtUp;
  };
  const follower = (leader: number): number => cluster.ids.find((id) => id !== leader) ?? 0;
  const killed = follower(await cluster.leader());
  await cluster.machineOf(killed).kill();
  await rm(cluster.dataOf(killed), { recursive: true });
  cluster.start(killed);
  await waitFor("the follower to be back", () => isBack(killed));

  // Restarts the process when it exits, as a supervisor does.
  const leader = await cluster.leader();
  const ended = cluster.machineOf(leader).exited;
  // The running master can create a file, such as its history, before the emptied folder is removed.
  await rm(cluster.dataOf(leader), { recursive: true, maxRetries: 5 });
  expect(await ended).toBe(1);
  cluster.start(leader);
  await waitFor("the leader to be back", () => isBack(leader));

  await waitFor("more than 20 folders", () => work.folders > 20);
  work.isOver = true;
  await working;
  expect((await cluster.agreed()).size).toBe(1);
  for (const id of cluster.ids) expect(await cluster.machineOf(id).stop()).toBe(0);
});

test("a master refuses the folder of another cluster, a folder in use, and wrong settings, with a message", async () => {
  const cluster = (masters = await ProcessMasters.create(1));
  const running = cluster.start(1);
  await cluster.leader();
  const ended = async (changes: Readonly<Record<string, string>>): Promise<{ code: number; output: string }> => {
    const code = await cluster.start(1, changes).exited;
    return { code, output: cluster.machineOf(1).output() };
  };
  const inUse = await ended({ "--listen": "127.0.0.1:0" });
  expect(inUse).toMatchObject({ code: 1 });
  expect(inUse.output).toContain("open in another process");
  await running.stop();
  const foreign = await ended({ "--cluster-id": "f".repeat(32) });
  expect(foreign).toMatchObject({ code: 2 });
  expect(foreign.output).toContain("cluster");
  const wrong = await ended({ "--peers": "2=127.0.0.1:1,x", "--cluster-id": "abc" });
  expect(wrong).toMatchObject({ code: 2 });
  expect(wrong.output).toContain('"x" must have the form id=host:port');
  expect(wrong.output).toContain("must include this master (1)");
  expect(wrong.output).toContain("32 lower-case hex digits");
});
