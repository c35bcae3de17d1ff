import { randomBytes } from "node:crypto";
import { signIn as signInToEdge, startLocalCluster, testUser } from "@holdfast/tests-harness";
import { dropFiles, launchBrowser, openVisitor, signIn } from "./browser.ts";
import { makeSampleFiles } from "./sample-files.ts";

/** Measures scrolling through a folder of photos during an upload: `node ... [photos]`. */
const photoCount = Number(process.argv[2] ?? "2000");
const cluster = await startLocalCluster();
const browser = await launchBrowser({ isWhole: true });
try {
  const edge = await signInToEdge(cluster.origin);
  const samples = (await makeSampleFiles(browser)).filter(({ name }) => name.endsWith(".jpg"));
  const { entry } = await edge.drive.createFolder({ requestId: randomBytes(16).toString("hex"), name: "Photos" });
  const parentId = entry?.entryId ?? 0n;
  const putPhotos = async (lane: number) => {
    for (let number = lane; number < photoCount; number += 8) {
      // Append different bytes to each JPEG, so that every file has unique content.
      const photo = Buffer.concat([
        samples[number % samples.length]?.bytes ?? Buffer.alloc(0),
        Buffer.from(`${number}`),
      ]);
      await edge.put(`Photo ${number}.jpg`, photo, { parentId });
    }
  };
  await Promise.all(Array.from({ length: 8 }, (_, lane) => putPhotos(lane)));

  const { page } = await openVisitor(browser, { url: cluster.origin });
  await signIn(page, testUser);
  await page.goto(`/f/${parentId}`);
  await page.getByRole("button", { name: "Grid", exact: true }).click();
  const openedAtMs = performance.now();
  const elapsedMs = () => Math.round(performance.now() - openedAtMs);
  const pictures = page.locator("[role=gridcell] img");
  await pictures.first().waitFor({ timeout: 120_000 });
  const firstMs = elapsedMs();
  await page.locator("[role=gridcell][data-row='14'] img").waitFor({ timeout: 120_000 });
  const screenMs = elapsedMs();
  const client = await page.context().newCDPSession(page);
  console.log(`${photoCount} photos: first thumbnail after ${firstMs} ms, a screen of them after ${screenMs} ms`);
  // The two speeds simulate a fast mouse wheel and a dragged scroll bar.
  for (const stepPx of [100, 400]) {
    await page.reload();
    await pictures.first().waitFor();
    const uploads = Array.from({ length: 2000 }, (_, number) => ({
      name: `up ${stepPx} ${number}.txt`,
      text: "x".repeat(10_000),
    }));
    await dropFiles(page, uploads);
    const frames = await page.evaluate(scrollToEnd, stepPx);
    const isUploading = (await page.getByText(/^Uploading/).count()) > 0;
    await client.send("HeapProfiler.collectGarbage");
    const { usedSize } = await client.send("Runtime.getHeapUsage");
    console.log(
      `${stepPx} px a frame, an upload beside it${isUploading ? "" : " (over before the end)"}: ${frames.count} frames, half of them within ` +
        `${frames.medianMs} ms, 99 % within ${frames.p99Ms} ms, the longest ${frames.longestMs} ms; then ${Math.round(usedSize / 1e6)} MB of heap`,
    );
  }
} finally {
  await browser.close();
  await cluster.destroy();
}
process.exit();

/** Runs in the browser: scrolls `stepPx` per frame and measures the duration of the frames. */
function scrollToEnd(stepPx: number): Promise<{ count: number; medianMs: number; p99Ms: number; longestMs: number }> {
  const area = document.querySelector("[data-testid=rows]");
  const timesMs: number[] = [];
  return new Promise((resolve) => {
    let lastMs = performance.now();
    const step = (nowMs: number) => {
      timesMs.push(nowMs - lastMs);
      lastMs = nowMs;
      if (area === null || area.scrollTop + area.clientHeight >= area.scrollHeight - 1) {
        timesMs.sort((left, right) => left - right);
        const at = (share: number) => Math.round(timesMs[Math.floor((timesMs.length - 1) * share)] ?? 0);
        return resolve({ count: timesMs.length, medianMs: at(0.5), p99Ms: at(0.99), longestMs: at(1) });
      }
      area.scrollTop += stepPx;
      requestAnimationFrame(step);
    };
    requestAnimationFrame(step);
  });
}
