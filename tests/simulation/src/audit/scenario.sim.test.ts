/** Leaders and gateways are killed while the audit log is being written. */
import { minuteMs, taskActors } from "@holdfast/base";
import { expect, inject, it } from "vitest";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import { readAuditLog } from "../../../../packages/gateway/src/testing/audit-log.ts";
import { playCalmly, type CalmRun } from "../world/calm-run.ts";

const seedCount = inject("isSoak") ? 30 : 1;
const roundCount = 6;

it("every committed action has exactly one line, and the numbers are consecutive", async () => {
  for (let seed = inject("seed"); seed < inject("seed") + seedCount; seed++)
    expect(await playCalmly({ seed, shape: { gatewayCount: 2 } }, play), `seed ${seed}`).toEqual([]);
});

async function play(run: CalmRun): Promise<void> {
  const { administrator, cluster, moveClocks, sleep } = run;
  const [folderId, committed] = [await administrator.createFolder("Audit"), new Map<number, string[]>()];
  await administrator.call((api) => api.setAuditLog({ path: "/Audit" }));
  cluster.onApplied(({ index, actor, events }) => {
    const actions = events.flatMap((event) => {
      if (event.kind === "readsRecorded") return event.reads.map(({ entryId }) => `file.read ${entryId}`);
      return event.kind === "fileCreated" && actor !== taskActors.auditLog ? [`file.created ${event.entryId}`] : [];
    });
    committed.set(index, actions);
  });
  const strikes = strikeDuringJobs(run);
  for (let round = 0; round < roundCount; round++) {
    for (let count = 0; count < 4; count++) {
      const [name, content] = [`${round}-${count}`, run.random.bytes(8)];
      await administrator.call((_, files) => files.write({ parent: { id: 0n }, name }, { source: once(content) }));
      await administrator.call(async (_, files, scope) =>
        (await files.open({ path: `/${name}` })).readAtOnce({ offsetBytes: 0, lengthBytes: 8 }, scope),
      );
    }
    await moveClocks(5 * minuteMs);
    await sleep(1500);
  }
  strikes.isOver = true;
  await sleep(3000);
  await administrator.call((api) => api.setAuditLog({ path: "" }));
  while ((await administrator.call((api) => api.getAuditLog({}))).waitingCount > 0n) await moveClocks(minuteMs);

  const lines = await administrator.call((_, files, scope) => readAuditLog(files, "/Audit", scope));
  expect(lines.map(({ seq }) => seq)).toEqual(lines.map((_, position) => position + 1));
  expect(lines[0]).toMatchObject({ action: "audit.enabled", entryId: Number(folderId) });
  const recorded = lines
    .filter(({ action }) => action.startsWith("file."))
    .map((one) => `${one.action} ${one.entryId}`);
  expect(recorded).toEqual([...committed.values()].flat());
  expect(strikes.count).toBeGreaterThanOrEqual(roundCount);
}

/**
 * Kills the gateways or the leader after some of the log entries of a job. The gateways always die after the first
 * file, so that a later job finds that file, and has more lines than it.
 */
function strikeDuringJobs({ world, cluster, random }: CalmRun) {
  const strikes = { count: 0, lastIndex: 0, fileCount: 0, isOver: false };
  cluster.onApplied(({ index, actor, events }, name) => {
    if (index <= strikes.lastIndex || strikes.isOver) return;
    strikes.lastIndex = index;
    const isFile = actor === taskActors.auditLog && events.some(({ kind }) => kind === "fileCreated");
    const isStep = events.some(({ kind }) => ["jobClaimed", "readsRecorded", "auditLinesWritten"].includes(kind));
    if (!isFile && !(isStep && random.fraction() < 0.5)) return;
    const hitsGateways = (isFile && strikes.fileCount++ === 0) || random.fraction() < 0.4;
    const victims = hitsGateways ? cluster.gateways : cluster.masters.filter((master) => master.name === name);
    strikes.count++;
    world.scheduler.schedule(hitsGateways ? 0 : random.between(0, 3), "strike", () => {
      for (const victim of victims.filter(({ process }) => process !== undefined)) {
        victim.powerCut();
        world.scheduler.schedule(400, `restart ${victim.name}`, () => victim.start());
      }
    });
  });
  return strikes;
}
