import { randomBytes } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { dropPaths, launchBrowser, openVisitor, signIn } from "@holdfast/tests-e2e/browser";
import { percentile, testUser } from "@holdfast/tests-harness";
import { cpuMsOf, untilAtRest } from "@holdfast/tests-harness/processes";
import type { Measurement } from "../measurement.ts";
import { costOf, startSite, type Cost } from "../rewind/site.ts";
import { buildOf, thisBuild, type Build } from "../versus/holdfast.ts";
import { openNetwork, type Network } from "../versus/network.ts";
import { makeScratchFolder } from "../versus/store.ts";
import type { VersusOptions } from "../versus/versus.ts";

interface UploadCost extends Cost {
  readonly browserCpuMs: number;
}

const fullFileCount = 2000;
const fileBytes = 16 * 1024;
const figures = { cpuMs: "server's processor time", browserCpuMs: "browser's processor time", durationMs: "duration" };

/** Drops a folder of small files on the web app in Chromium. The builds take turns, each time on a new cluster. */
export async function measureWebUpload(options: VersusOptions): Promise<readonly Measurement[]> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await makeScratchFolder(cleanup);
  const network = await openNetwork(cleanup, options.isOnLoopback);
  const fileCount = Math.ceil(fullFileCount * options.scale);
  const builds = [thisBuild, ...options.against.map(buildOf)].map((build) => ({ build, costs: [] as UploadCost[] }));
  for (let run = 1; run <= options.runCount; run++)
    for (const { build, costs } of run % 2 === 1 ? builds : builds.toReversed()) {
      console.log(`web-upload: run ${run} of ${build.name} on three machines ${network.description} ...`);
      costs.push(await measureOnce(build, network, path.join(folder, `${build.name}-${run}`), fileCount));
    }
  return (["cpuMs", "browserCpuMs", "durationMs"] as const).flatMap((figure) => {
    const valuesMs = builds.map(({ costs }) => costs.map((cost) => Math.round(cost[figure])));
    const mediansMs = valuesMs.map((values) => percentile(values, 0.5));
    return builds.map(({ build }, at) => {
      const [ownMs = 0, value = 0] = [mediansMs[0], mediansMs[at]];
      const ratio = at === 0 ? "" : `; this build needs ${(ownMs / value).toFixed(2)} of that`;
      const what = `${figures[figure]} for ${fileCount} files of 16 KiB, ${build.name}`;
      return { what, value, unit: "ms", detail: `${valuesMs[at]?.join(", ")} ms${ratio}` };
    });
  });
}

async function measureOnce(build: Build, network: Network, folder: string, fileCount: number): Promise<UploadCost> {
  await using cleanup = new AsyncDisposableStack();
  const site = await startSite(build, network, { folder, cleanup });
  const browser = cleanup.use(await launchBrowser());
  const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const browserPids = processInfo.filter(({ type }) => type === "browser").map(({ id }) => id);
  const { page } = await openVisitor(browser, { url: site.admin.origin });
  await signIn(page, testUser);
  await stopInspectingRequests(page);
  const upload = async (name: string): Promise<UploadCost> => {
    const source = path.join(folder, name);
    await mkdir(source);
    for (let number = 0; number < fileCount; number++)
      await writeFile(path.join(source, `file-${number}.bin`), randomBytes(fileBytes));
    await untilAtRest([...site.pids, ...browserPids], 20_000);
    const beforeMs = cpuMsOf(browserPids);
    const cost = await costOf(site, async () => {
      await dropPaths(page, [source]);
      await page.locator(`[data-name=${name}][data-status=done]`).waitFor({ timeout: 600_000 });
    });
    await untilAtRest(browserPids, 20_000, 200);
    const browserCpuMs = cpuMsOf(browserPids) - beforeMs;
    const storedCount = (await site.admin.drive.getEntry({ path: `/${name}` })).entry?.treeFileCount;
    if (storedCount !== BigInt(fileCount)) throw new Error(`/${name} has ${storedCount} of ${fileCount} files.`);
    return { ...cost, browserCpuMs };
  };
  await upload("warm-up");
  await page.reload();
  return await upload("measured");
}

/**
 * Playwright makes Chromium send it a copy of every request, which costs the browser about 0.1 s for each megabyte.
 * Only Playwright's private API can turn that off.
 */
async function stopInspectingRequests(page: object): Promise<void> {
  const { delegate } = Reflect.get(page, "_connection").toImpl(page);
  await delegate._mainFrameSession._client.send("Network.disable");
}
