import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import {
  CommandService,
  type CommandSchema,
  ExecuteRequestSchema,
  type ExecuteResponse,
} from "@holdfast/proto/master/v1/commands";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { afterEach, expect, test } from "vitest";
import { waitFor } from "../../../tests/harness/src/wait-for.ts";
import { ProcessMasters } from "../test/process-masters.ts";
import { principalOfUser } from "./testing/wire-principal.ts";

let masters: ProcessMasters | undefined;

afterEach(async () => {
  await masters?.destroy();
  masters = undefined;
});

type CommandInit = NonNullable<MessageInitShape<typeof CommandSchema>["command"]>;

let requestCount = 0;

function execute(cluster: ProcessMasters, command: CommandInit): Promise<ExecuteResponse> {
  const requestId = `request-${(requestCount += 1)}`;
  const request = create(ExecuteRequestSchema, {
    requestId,
    actor: "gateway:test",
    principal: principalOfUser(command.value),
    command: { command },
  });
  return cluster.caller.call(CommandService, (client, options) => client.execute(request, options), {
    timeoutMs: 60_000,
  });
}

async function fileCount(cluster: ProcessMasters): Promise<number> {
  const status = await cluster.caller.call(QueryService, (client, options) =>
    client.getClusterStatus(create(GetClusterStatusRequestSchema), options),
  );
  return Number(status.files?.total ?? 0n);
}

/**
 * Reads two numbers from a master's metrics: the total number of batches, and the number of batches that changed at
 * most `rowsMax` rows.
 */
async function batchesOf(cluster: ProcessMasters, id: number, rowsMax: number): Promise<readonly number[]> {
  const address = () => /"health":"([^"]+)"/.exec(cluster.machineOf(id).output())?.[1];
  // A restarted master answers calls before it serves its metrics.
  await waitFor("the master to log the address of its metrics", () => address() !== undefined);
  const text = await (await fetch(`http://${address()}/metrics`)).text();
  const value = (name: string): number => {
    const line = text.split("\n").find((candidate) => candidate.startsWith(name));
    return Number(must(line, `the metrics include ${name}`).split(" ")[1]);
  };
  return [value("holdfast_master_batch_rows_count"), value(`holdfast_master_batch_rows_bucket{le="${rowsMax}"}`)];
}

test("a large folder and a large trash are deleted in small batches, and a new leader continues after the old one was killed", async () => {
  const cluster = (masters = await ProcessMasters.create(3));
  cluster.startAll();
  await cluster.leader();
  const account = { email: "a@b.example", passwordHash: "$argon2id$x" };
  const { outcome } = await execute(cluster, { case: "createUser", value: account });
  const { userId = 0n, entryId: rootId = 0n } = outcome ?? {};
  const folder = await execute(cluster, {
    case: "createFolder",
    value: { userId, parentId: rootId, name: "large" },
  });
  const folderId = folder.outcome?.entryId ?? 0n;
  const makeFile = async (parentId: bigint, number: number): Promise<bigint> => {
    const content = { sizeBytes: 1n, inlineContent: Uint8Array.of(1) };
    const value = { userId, parentId, name: `file ${number}`, ...content };
    return (await execute(cluster, { case: "commitFile", value })).outcome?.entryId ?? 0n;
  };
  await Promise.all(Array.from({ length: 500 }, (_, number) => makeFile(folderId, number)));
  // Like deleting a selection of files in the browser: one command for each.
  const selected = await Promise.all(Array.from({ length: 100 }, (_, number) => makeFile(rootId, number)));
  await Promise.all(selected.map((entryId) => execute(cluster, { case: "trashEntry", value: { userId, entryId } })));
  expect(await fileCount(cluster)).toBe(600);

  await execute(cluster, { case: "purgeEntry", value: { userId, entryId: folderId } });
  await execute(cluster, { case: "emptyTrash", value: { userId } });
  const leader = await cluster.leader();
  await cluster.machineOf(leader).kill();
  cluster.start(leader);
  await waitFor("all files to be deleted", async () => (await fileCount(cluster)) === 0);

  expect((await cluster.agreed()).size).toBe(1);
  for (const id of cluster.ids) {
    const [all, small] = await batchesOf(cluster, id, 3000);
    expect(small).toBe(all);
  }
});
