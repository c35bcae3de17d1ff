import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { zipOf as legacyZipOf } from "../../packages/previews/src/testing/documents.ts";
import { openThumbnailsForTest } from "../../packages/previews/src/testing/thumbnails-for-test.ts";
import { axeFindingsInBothThemes } from "./src/accessibility.ts";
import { mustSkipBrowser, untilFocused } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { zipOf } from "./src/sample-documents.ts";

describe.skipIf(mustSkipBrowser("extract"))("Extracting archives", () => {
  let shown: ClusterPage;
  let thumbnails: Awaited<ReturnType<typeof openThumbnailsForTest>>;
  beforeAll(async () => {
    thumbnails = await openThumbnailsForTest();
    shown = await startClusterPage({ thumbnails });
  });
  afterAll(async () => {
    await shown.stop();
    await thumbnails.stop();
  });

  async function enterFolder(name: string, files: Readonly<Record<string, Uint8Array>>, where = shown) {
    const folderId = await where.makeFolder(name);
    for (const [file, bytes] of Object.entries(files))
      await where.cluster.put(file, bytes, { parent: String(folderId) });
    return where.enter({ path: `/f/${folderId}` });
  }

  const rowOf = (page: Page, name: string) => page.getByRole("row").filter({ hasText: name });

  test.each([1280, 390])("the keyboard extracts two parts together, at %i px", async (width) => {
    const { page, problems, leave } = await enterFolder(`Parts ${width}`, {
      "takeout-001.zip": zipOf({ "Takeout/a.txt": "one", "Takeout/b.txt": "first" }),
      "takeout-002.zip": zipOf({ "Takeout/b.txt": "second" }),
    });
    await page.setViewportSize({ width, height: 800 });
    await rowOf(page, "takeout-002.zip").waitFor();
    await page.getByRole("grid").press("Control+a");
    await page.keyboard.press("Shift+F10");
    await page.getByRole("menuitem", { name: "Extract here" }).press("Enter");
    const result = page.getByRole("dialog", { name: "2 archives were extracted" });
    await result.getByText("3 files").waitFor();
    await result.getByText("because a different item has this name").waitFor();
    await untilFocused(result.getByRole("button", { name: "Close" }));
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await page.getByRole("row", { name: /Takeout/ }).waitFor();
    await page.getByRole("group", { name: "2 archives were extracted" }).waitFor({ state: "detached" });
    expect(await shown.names(`/Parts ${width}/Takeout`)).toHaveLength(3);
    expect(problems).toEqual([]);
    await leave();
  });

  test("the preview of an archive extracts it into a new subfolder", async () => {
    const { page, leave } = await enterFolder("Preview", {
      "Trip.zip": legacyZipOf({ "plan.txt": "Ferry", "S\x94zle\x9fme": "" }),
    });
    await rowOf(page, "Trip.zip").dblclick();
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole("button", { name: "Extract to…" }).click();
    const question = page.getByRole("dialog", { name: "Extract “Trip.zip”" });
    await question.getByRole("checkbox", { name: "subfolder named “Trip”", checked: true }).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await question.getByLabel("Encoding of file names").selectOption({ label: "Turkish (DOS 857)" });
    await question.getByRole("button", { name: "Extract to Preview" }).click();
    await page.getByRole("button", { name: "Open the folder" }).click();
    await rowOf(page, "Sözleşme").waitFor();
    expect(String(await shown.read("/Preview/Trip/plan.txt"))).toBe("Ferry");
    await leave();
  });

  test("a damaged archive gets a clear error, which is still there after a reload", async () => {
    const { page, leave } = await enterFolder("Damaged", { "cut.zip": zipOf({ "a.txt": "one" }).subarray(0, 40) });
    await rowOf(page, "cut.zip").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Extract here" }).click();
    const name = "“cut.zip” could not be extracted";
    await page.getByRole("dialog", { name }).getByRole("alert").getByText("damaged").waitFor();
    await page.reload();
    await page.getByRole("group", { name }).getByRole("button", { name: "Close" }).click();
    await page.getByRole("group", { name }).waitFor({ state: "detached" });
    expect(await shown.names("/Damaged")).toEqual(["cut.zip"]);
    await leave();
  });

  test("a running extraction is shown after a reload, and can be cancelled", async () => {
    // No gateway of this cluster takes extractions, so this one cannot end before it is cancelled.
    const idle = await startClusterPage({ browser: shown.browser, gateway: { extractionsMax: 0 } });
    onTestFinished(() => idle.stop());
    const { page } = await enterFolder("Slow", { "many.zip": zipOf({ "a.txt": "one" }) }, idle);
    await rowOf(page, "many.zip").waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole("grid").press("Control+a");
    await page.keyboard.press("Shift+F10");
    await page.getByRole("menuitem", { name: "Extract here" }).press("Enter");
    await page.getByRole("dialog", { name: "Extracting “many.zip”" }).waitFor();
    await page.reload();
    const notice = page.getByRole("group", { name: "Extracting “many.zip”" });
    await notice.getByRole("progressbar").waitFor();
    await notice.getByRole("button", { name: "Details" }).press("Enter");
    await page.getByRole("button", { name: "Cancel the extraction" }).press("Enter");
    await page.getByRole("dialog", { name: "The extraction was cancelled" }).waitFor();
  });
});
