import { gzipSync } from "node:zlib";
import { minuteMs, must, taskActors } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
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
  await edge.settle(files().mkdir({ parent: { path: "/Team folders/T" }, name: "Logs" }));
  const folder = await edge.settle(files().mkdir({ parent: { path: "/Team folders/T/Logs" }, name: "Audit" }));
  await edge.settle(api().setAuditLog({ path: "/Team folders/T/Logs/Audit" }));
  const passMinutes = async (count: number) => {
    await edge.advanceDate(count * minuteMs);
    await edge.world.runFor(3000);
  };
  const read = (path = "/Team folders/T/Logs/Audit") => edge.settle(readAuditLog(files(), path, edge.scope()));
  const problems = async () =>
    (await edge.settle(api().getOverview({}))).problems.filter(({ kind }) => kind.startsWith("audit"));
  return { ...edge, caller, api, files, teamId, folder, passMinutes, read, problems };
}

test("a file is written after five minutes, and a file that has taken its name neither hides lines nor is replaced", async () => {
  const { settle, gateway, caller, scope, passMinutes, read, commands } = await start();
  const source = once(gzipSync('{"seq":999}\n'));
  const day = "/Team folders/T/Logs/Audit/2027/01/04";
  const files = gateway.files({ ...caller, actor: taskActors.auditLog }, scope());
  await settle(files.write({ parent: { path: day }, name: "0-1.jsonl.gz" }, { source }, { createParents: true }));
  await passMinutes(4);
  expect(await read()).toHaveLength(1);
  await passMinutes(1);
  const lines = await read();
  expect(lines.map(({ seq }) => seq)).toEqual([1, 999]);
  expect(lines[0]).toMatchObject({
    action: "audit.enabled",
    path: "/Team folders/T/Logs/Audit",
    file: `${day}/0-1-2.jsonl.gz`,
  });
  // The job's own upload is not recorded, so nothing follows it.
  const commandCount = commands.length;
  await passMinutes(60);
  expect([await read(), commands.length]).toEqual([lines, commandCount]);
});

test("lines wait while the folder is deleted or full, with a warning after 15 minutes", async () => {
  const { settle, api, files, teamId, folder, passMinutes, read, problems } = await start();
  await settle(api().changeTeamFolder({ teamId, quotaBytes: 1n }));
  // The folder can be deleted only while the log is off and has no files.
  await settle(api().setAuditLog({ path: "" }));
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
  expect([await problems(), (await read()).length]).toEqual([[], 3]);
});

test.each(["on", "off", "elsewhere"])("its manager can't change the log's files while it is %s", async (state) => {
  const { settle, api, files, passMinutes, read, gateway } = await start();
  const [log, source] = ["/Team folders/T/Logs/Audit", () => ({ source: once(Uint8Array.of(1)) })];
  const startMs = BigInt(Math.floor(gateway.clock.wallMs()));
  await passMinutes(5);
  await settle(files().write({ parent: { id: 0n }, name: "own" }, source()));
  await settle(files().mkdir({ parent: { id: 0n }, name: "Other" }));
  if (state !== "on") await settle(api().setAuditLog({ path: state === "off" ? "" : "/Other" }));
  await passMinutes(5);
  const lines = await read();
  const path = must(lines[0], "the log has lines").file;
  const day = { path: path.slice(0, path.lastIndexOf("/")) };
  const attempts = [
    () => files().write({ parent: { path: log }, name: "0-99.jsonl.gz" }, source()),
    () => files().write({ parent: day, name: "0-1.jsonl.gz" }, source(), { onConflict: ConflictPolicy.REPLACE }),
    () => files().mkdir({ parent: day, name: "more" }),
    () => files().move({ path: "/own" }, { parent: day }),
    () => files().copy({ path: "/own" }, { parent: day }),
    ...[path, day.path, log, "/Team folders/T/Logs"].flatMap((one) => [
      () => files().remove({ path: one }),
      () => files().move({ path: one }, { name: "Renamed" }),
      () => files().move({ path: one }, { parent: { id: 0n }, name: "Taken" }),
    ]),
  ];
  for (const attempt of attempts) await expect(settle<unknown>(attempt())).rejects.toThrow("audit log");
  const { entryId } = (await settle(files().stat({ path: "/Team folders/T" }))).entry;
  await settle(api().startRewind({ terms: { entryId, fromMs: startMs + 1000n } }));
  await passMinutes(1);
  expect(await read()).toEqual(expect.arrayContaining(lines));
});
