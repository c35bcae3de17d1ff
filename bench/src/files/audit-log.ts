/** Compares the processor time of small downloads with the audit log on and off. */
import { setTimeout as sleep } from "node:timers/promises";
import { percentile } from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";
import { DriveRequests } from "../noisy-neighbour/drive-requests.ts";
import { costOf, createFolder, describeGoal, nameFiles, putInBatches, startSite, timeEach } from "../rewind/site.ts";
import { thisBuild } from "../versus/holdfast.ts";
import { openNetwork } from "../versus/network.ts";
import { makeScratchFolder } from "../versus/store.ts";

const fileCount = 1500;
/** A request can have at most 1 MiB, and JSON encodes the contents in Base64. */
const batchFilesMax = 40;
const roundCount = 9;
const warmUpRoundCount = 3;
/** A gateway reports its last reads after a second. */
const lastReportMs = 1200;

/** Downloads the same files in turns. A turn with the log on includes writing its lines to the folder. */
export async function measureAuditLog(isOnLoopback: boolean, scale: number): Promise<readonly Measurement[]> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await makeScratchFolder(cleanup);
  const site = await startSite(thisBuild, await openNetwork(cleanup, isOnLoopback), { folder, cleanup });
  const { audit } = site.admin;
  await createFolder(site.admin, "Audit");
  const names = nameFiles(await createFolder(site.owner, "Files"), Math.ceil(fileCount * scale));
  const files: Awaited<ReturnType<typeof putInBatches>>[number][] = [];
  for (let first = 0; first < names.length; first += batchFilesMax)
    files.push(...(await putInBatches(site, names.slice(first, first + batchFilesMax), 16 * 1024)));
  const turn = async (round: number, isOn: boolean): Promise<number> => {
    // A new app password makes every download a first read, which gets a line.
    const { password } = await site.owner.security.createAppPassword({ name: `${round} ${isOn}` });
    const device = new DriveRequests(password);
    if (isOn) await audit.setAuditLog({ path: "/Audit" });
    const { cpuMs } = await costOf(site, async () => {
      await timeEach(site, files, (connection, { entryId }) => device.get(connection, String(entryId), "content"));
      await sleep(lastReportMs);
      await audit.setAuditLog({ path: "" });
      while ((await audit.getAuditLog({})).waitingCount > 0n) await sleep(200);
    });
    return cpuMs;
  };
  const rounds: { readonly onMs: number; readonly offMs: number }[] = [];
  for (let round = 0; round < warmUpRoundCount + roundCount; round++) {
    const isOnFirst = round % 2 === 0;
    const [firstMs, secondMs] = [await turn(round, isOnFirst), await turn(round, !isOnFirst)];
    rounds.push(isOnFirst ? { onMs: firstMs, offMs: secondMs } : { onMs: secondMs, offMs: firstMs });
  }
  const medianOf = (valueOf: (round: (typeof rounds)[number]) => number) =>
    percentile(rounds.slice(warmUpRoundCount).map(valueOf), 0.5);
  const percent = medianOf(({ onMs, offMs }) => 100 * (onMs / offMs - 1));
  const [onMs, offMs] = [medianOf((round) => round.onMs), medianOf((round) => round.offMs)];
  return [
    {
      what: `audit log: downloads of ${files.length} different files of 16 KiB, three machines`,
      value: percent,
      unit: "% more processor time",
      detail: `${describeGoal("at most 25 %", percent <= 25)}; median of ${roundCount} rounds; ${Math.round(onMs)} ms with the log on, ${Math.round(offMs)} ms with it off`,
    },
  ];
}
