import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { CommandLine, startLocalCluster, testUser } from "@holdfast/tests-harness";
import { dropPaths, launchBrowser, openVisitor, signIn } from "./browser.ts";

declare global {
  interface Window {
    framesSeen?: () => { readonly p99Ms: number; readonly longestMs: number };
  }
}

/** Uploads a local folder through the page, downloads it and compares it: `node ... FOLDER`. */
const source = path.resolve(process.argv[2] ?? ".");
const folder = await mkdtemp(path.join(tmpdir(), "holdfast-tree-"));
const cluster = await startLocalCluster();
const browser = await launchBrowser({ isWhole: true });
try {
  const { page } = await openVisitor(browser, { url: cluster.origin });
  await signIn(page, testUser);
  await page.evaluate(watchFrames);
  const startedAtMs = performance.now();
  await dropPaths(page, [source]);
  await page.getByText(/^[\d\s.,]+ files uploaded$/).waitFor({ timeout: 600_000 });
  const seconds = (performance.now() - startedAtMs) / 1_000;
  const frames = await page.evaluate(() => window.framesSeen?.());
  const client = await page.context().newCDPSession(page);
  await client.send("HeapProfiler.collectGarbage");
  const { usedSize } = await client.send("Runtime.getHeapUsage");
  const holdfast = new CommandLine(path.join(folder, "profile"));
  const login = ["login", "--server", cluster.origin, "--email", testUser.email, "--password-stdin"];
  await holdfast.ok(login, { input: testUser.password });
  await holdfast.ok(["get", "-r", `/${path.basename(source)}`, path.join(folder, "back")]);
  execFileSync("diff", ["-r", source, path.join(folder, "back")]);
  const count = Number(execFileSync("sh", ["-c", `find '${source}' -type f | wc -l`], { encoding: "utf8" }));
  console.log(
    `${count} files in ${seconds.toFixed(0)} s (${(count / seconds).toFixed(0)} files/s); read back, no difference; ` +
      `99 % of the page's frames within ${frames?.p99Ms} ms, the longest ${frames?.longestMs} ms; then ${Math.round(usedSize / 1e6)} MB of heap`,
  );
} finally {
  await browser.close();
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
}
process.exit();

/** Runs in the browser: measures the duration of each frame from now on. */
function watchFrames(): void {
  const timesMs: number[] = [];
  let lastMs = performance.now();
  const onFrame = (nowMs: number) => {
    timesMs.push(nowMs - lastMs);
    lastMs = nowMs;
    requestAnimationFrame(onFrame);
  };
  requestAnimationFrame(onFrame);
  window.framesSeen = () => {
    timesMs.sort((left, right) => left - right);
    const at = (share: number) => Math.round(timesMs[Math.floor((timesMs.length - 1) * share)] ?? 0);
    return { p99Ms: at(0.99), longestMs: at(1) };
  };
}
