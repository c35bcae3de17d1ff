import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { SyncFolder, Workplace } from "@holdfast/tests-conformance";
import { type EdgeClient, type LocalMachine, signIn } from "@holdfast/tests-harness";
import { cpuSeconds, type Measurement } from "../measurement.ts";
import { concurrently } from "./small-files.ts";

const filesPerFolder = 500;

/** Downloads small files with nextcloudcmd, and then times a sync without changes and a sync with one changed file. */
export async function measureSecondSync(cluster: LocalMachine, fileCount: number): Promise<readonly Measurement[]> {
  if (!existsSync("/usr/bin/nextcloudcmd")) {
    console.log("skipped: second-sync needs nextcloudcmd");
    return [];
  }
  const workplace = await Workplace.open({ url: cluster.origin, admin: await signIn(cluster.origin) });
  try {
    const { api } = workplace;
    const folderIds: bigint[] = [];
    while (folderIds.length * filesPerFolder < fileCount) {
      const { entry } = await api.drive.createFolder({ requestId: randomUUID(), name: `folder ${folderIds.length}` });
      folderIds.push(entry?.entryId ?? 0n);
    }
    const parentOf = (number: number) => folderIds[Math.floor(number / filesPerFolder)] ?? 0n;
    await concurrently(fileCount, (number) => save(api, parentOf(number), `file ${number}`));
    const folder = await SyncFolder.open(workplace, { program: "nextcloudcmd", isLarge: true });
    const measure = async (what: string): Promise<Measurement> => {
      const [startMs, cpuBefore] = [performance.now(), await cpuSeconds(cluster)];
      const requests = await folder.sync();
      const [tookMs, cpu] = [performance.now() - startMs, (await cpuSeconds(cluster)) - cpuBefore];
      const value = requests.filter(({ method }) => method === "PROPFIND").length;
      const times = `${(tookMs / 1000).toFixed(1)} s, ${cpu.toFixed(2)} processor seconds in Holdfast`;
      return { what, value, unit: "PROPFIND", detail: `${requests.length - value} other requests for files; ${times}` };
    };
    const first = await measure(`first sync of ${fileCount} files in ${folderIds.length} folders`);
    const arrivedCount = (await folder.names()).length - folderIds.length;
    if (arrivedCount !== fileCount) throw new Error(`${arrivedCount} of ${fileCount} files have arrived`);
    const second = await measure("second sync, nothing has changed");
    await save(api, parentOf(0), "file 0");
    return [first, second, await measure("third sync, one file has changed")];
  } finally {
    await workplace.close();
  }
}

async function save(api: EdgeClient, parentId: bigint, name: string): Promise<void> {
  const response = await api.put(name, Buffer.from(randomUUID()), { parentId, conflict: "replace" });
  const body = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${body}`);
}
