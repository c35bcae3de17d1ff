import { randomBytes } from "node:crypto";
import { isComplete, SeededCluster, signIn, testUser, untilShown } from "@holdfast/tests-harness";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { axeFindingsInBothThemes } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, rowOf, signInByCookie } from "./src/browser.ts";

const chunkBytes = 4 * 1024 * 1024;

/** Starts three machines, stores four videos in a folder and one file beside it, and signs the browser in. */
async function start() {
  const cluster = await SeededCluster.prepare(3);
  for (const number of [1, 2, 3]) cluster.machine(number).start();
  expect((await cluster.init()).code).toBe(0);
  await cluster.machine(1).untilReady();
  const api = await signIn(cluster.machine(1).origin);
  const untilComplete = () => untilShown(api, "three machines", (overview) => isComplete(["m1", "m2", "m3"], overview));
  await untilComplete();
  const parentId = (await api.drive.createFolder({ name: "Videos" })).entry?.entryId ?? 0n;
  for (const number of [1, 2, 3, 4]) await api.put(`clip ${number}.bin`, randomBytes(2 * chunkBytes), { parentId });
  await api.put("archive.bin", randomBytes(2 * chunkBytes));
  await untilComplete();
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const visitor = await openVisitor(browser, { url: cluster.machine(1).origin });
  visitor.page.setDefaultTimeout(60_000);
  await signInByCookie(visitor, testUser);
  return { ...visitor, cluster, untilComplete, folderPath: `/f/${parentId}` };
}

/** Checks that the current view is accessible, and that nothing sticks out of a phone's screen. */
async function inspect(page: Page): Promise<void> {
  expect(await axeFindingsInBothThemes(page)).toEqual([]);
  await page.setViewportSize({ width: 390, height: 800 });
  const overflowing = () =>
    page.evaluate(() =>
      [...document.querySelectorAll("html, main > [role=region], [role=dialog]")]
        .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)
        .map(({ tagName }) => tagName),
    );
  await expect.poll(overflowing).toEqual([]);
  await page.setViewportSize({ width: 1280, height: 800 });
}

function controlsOf(page: Page) {
  const dialog = page.getByRole("dialog");
  const section = (name: string) => page.getByRole("region", { name, exact: true });
  return {
    dialog,
    section,
    press: (name: string) => page.getByRole("button", { name, exact: true }).click(),
    choose: (storageClass: string) => dialog.getByRole("radio", { name: new RegExp(`^${storageClass}`) }),
    async confirm(name: string) {
      await dialog.getByRole("button", { name, exact: true }).click();
      await dialog.waitFor({ state: "detached" });
    },
    untilDiskUse: (percent: number) => section("Cluster").getByText(`(${percent} %) for`).waitFor(),
  };
}

async function convertFolder(page: Page): Promise<void> {
  const { dialog, section, press, choose, confirm, untilDiskUse } = controlsOf(page);
  await untilDiskUse(300);
  await press("Pause conversion…");
  await confirm("Pause conversion");
  await press("Set a folder’s class…");
  await dialog.getByRole("treeitem", { name: "Videos", exact: true }).click();
  await choose("parity-1").check();
  await dialog.getByLabel("Convert existing files now").check();
  await section("Predicted effect")
    .getByText(/no longer/)
    .waitFor();
  await inspect(page);
  await confirm("Set class");
  await section("Folders")
    .getByRole("row", { name: /^\/Videos .* parity-1/ })
    .waitFor();
  await section("Conversion").getByText("Paused.", { exact: true }).waitFor();
  await section("Conversion").getByText("will be converted to stripes").waitFor();
  await inspect(page);
  await press("Resume conversion…");
  await confirm("Resume conversion");
  // Four fifths of the data use 150 %, and the rest uses 300 %.
  await untilDiskUse(180);
}

async function convertCluster(page: Page): Promise<void> {
  const { dialog, section, press, choose, confirm, untilDiskUse } = controlsOf(page);
  await press("Change class…");
  await dialog.getByText("Unavailable. This class requires 4 machines, but the cluster has 3.").first().waitFor();
  await expect.poll(() => choose("parity-2").isDisabled()).toBe(true);
  await expect.poll(() => dialog.getByRole("button", { name: "Change class" }).isDisabled()).toBe(true);
  await choose("parity-1").check();
  await dialog.getByLabel("Convert existing files now").check();
  await section("Predicted effect")
    .getByText(/no longer/)
    .waitFor();
  await inspect(page);
  await confirm("Change class");
  await untilDiskUse(150);
  await section("Conversion").getByText("Nothing to convert.").waitFor();
}

async function convertBack(page: Page): Promise<void> {
  const { dialog, section, press, choose, confirm, untilDiskUse } = controlsOf(page);
  await goWithin(page, "/");
  await rowOf(page, "Videos").click();
  await press("Storage class…");
  await dialog.getByRole("heading", { name: "Storage class of “/Videos”" }).waitFor();
  await choose("Inherit").check();
  await confirm("Remove class");
  await section("Folders").getByText("No folder has its own class").waitFor();
  await press("Change class…");
  await choose("replicas-3").check();
  await confirm("Change class");
  await untilDiskUse(300);
  await goWithin(page, "/admin");
  await page.getByRole("heading", { name: "All 5 files have 3 replicas." }).waitFor();
}

test.skipIf(mustSkipBrowser("storage classes"))(
  "a folder and the cluster are converted to parity and back, and the pages show the protection throughout",
  { timeout: 600_000 },
  async () => {
    const { page, problems, cluster, untilComplete, folderPath } = await start();
    const { section, press } = controlsOf(page);
    await page.goto("/admin/storage");
    await convertFolder(page);
    await convertCluster(page);
    await goWithin(page, "/admin");
    await page.getByRole("heading", { name: "All 5 files can survive 1 machine failure." }).waitFor();
    await inspect(page);
    await goWithin(page, folderPath);
    await rowOf(page, "clip 1.bin").click();
    await page.keyboard.press("Alt+Enter");
    await page.getByText(/^Protected by parity/).click();
    await page.getByText("This file can survive the failure of 1 more machine.").waitFor();

    await cluster.machine(3).kill();
    await page.getByText(/^Reduced protection/).waitFor();
    await page.getByText("This file could become unavailable if one more machine fails.").waitFor();
    await inspect(page);
    await goWithin(page, "/admin");
    await page.getByRole("heading", { name: /^m3 is offline, and 5 files have reduced protection\.$/ }).waitFor();
    await inspect(page);
    await goWithin(page, "/admin/storage?tab=health");
    const row = section("Files with reduced protection").getByRole("row", { name: "/archive.bin" });
    await row.getByText("survives no more failures").waitFor();
    await row.getByRole("button").click();
    await section("Look up a chunk")
      .getByText(/^Chunk \d+ \(parity\)$/)
      .waitFor();
    await inspect(page);
    await goWithin(page, "/admin/storage");
    await press("Set a folder’s class…");
    await page.getByLabel("Enter an owner and a path").check();
    await page.getByLabel("E-mail address or team folder").fill(testUser.email);
    await page.getByLabel("Path", { exact: true }).fill("/Missing");
    await page.getByLabel("Convert existing files now").check();
    await section("Predicted effect").getByRole("alert").waitFor();
    await press("Cancel");

    cluster.machine(3).start();
    await untilComplete();
    await convertBack(page);
    expect(problems).toEqual([]);
  },
);
