import { gzipSync } from "node:zlib";
import { minuteMs } from "@holdfast/base";
import { expect, test } from "vitest";
import { once } from "../fs/limits/incoming-bytes.ts";
import { readAuditLog } from "../testing/audit-log.ts";
import { apiOf } from "../testing/calls.ts";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";

async function start() {
  const edge = await startSimulatedGateway({}, { wallMs: Date.UTC(2027, 0, 4, 12) });
  const { caller } = await edge.signIn();
  const [api, files] = [
    () => apiOf(edge.gateway, caller, edge.scope()),
    () => edge.gateway.files(caller, edge.scope()),
  ];
  const { teamId } = await edge.settle(api().createTeamFolder({ name: "T", managerName: caller.email }));
  const folder = await edge.settle(files().mkdir({ parent: { path: "/Team folders/T" }, name: "Audit" }));
  await edge.settle(api().setAuditLog({ path: "/Team folders/T/Audit" }));
  const passMinutes = async (count: number) => {
    await edge.advanceDate(count * minuteMs);
    await edge.world.runFor(3000);
  };
  const read = (path = "/Team folders/T/Audit") => edge.settle(readAuditLog(files(), path, edge.scope()));
  const problems = async () =>
    (await edge.settle(api().getOverview({}))).problems.filter(({ kind }) => kind.startsWith("audit"));
  return { ...edge, api, files, teamId, folder, passMinutes, read, problems };
}

test("a file is written after five minutes, and a planted file neither hides lines nor is replaced", async () => {
  const { settle, files, passMinutes, read, commands } = await start();
  const source = once(gzipSync('{"seq":999}\n'));
  const day = "/Team folders/T/Audit/2027/01/04";
  await settle(files().write({ parent: { path: day }, name: "0-1.jsonl.gz" }, { source }, { createParents: true }));
  await passMinutes(4);
  expect(await read()).toHaveLength(1);
  await passMinutes(1);
  const lines = await read();
  expect(lines.map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5, 999]);
  expect(lines[0]).toMatchObject({
    action: "audit.enabled",
    path: "/Team folders/T/Audit",
    file: `${day}/0-1-2.jsonl.gz`,
  });
  // The job's own upload is not recorded, so nothing follows it.
  const commandCount = commands.length;
  await passMinutes(60);
  expect([await read(), commands.length]).toEqual([lines, commandCount]);
});

test("lines wait while the folder is deleted or full, with a warning after 15 minutes, and follow a move", async () => {
  const { settle, api, files, teamId, folder, passMinutes, read, problems } = await start();
  await settle(api().changeTeamFolder({ teamId, quotaBytes: 1n }));
  await settle(files().move({ id: folder.entryId }, { name: "Moved" }));
  await settle(files().remove({ id: folder.entryId }));
  await passMinutes(14);
  expect(await problems()).toEqual([]);
  await passMinutes(1);
  expect(await problems()).toMatchObject([{ kind: "audit_failing", cause: "Its folder has been deleted." }]);
  await settle(api().restoreEntry({ entryId: folder.entryId }));
  await passMinutes(1);
  expect((await problems())[0]?.cause).toMatch(/quota|space/);
  await settle(api().changeTeamFolder({ teamId, quotaBytes: 0n }));
  await passMinutes(5);
  expect([await problems(), (await read("/Team folders/T/Moved")).length]).toEqual([[], 6]);
});
