import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { mustSkipBrowser } from "./src/browser.ts";
import { scriptThatExports } from "./src/built-page.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { makeLink } from "./src/links.ts";

describe.skipIf(mustSkipBrowser("upgrade"))("a tab that stays open while an upgrade removes its scripts", () => {
  let shown: ClusterPage;
  beforeAll(async () => {
    shown = await startClusterPage();
  });
  afterAll(() => shown.stop());

  // Only one script is removed, because the page is still loading other parts of itself in the background.
  const removeScript = async (page: Page, exported: string) =>
    page.route(`**/assets/${await scriptThatExports(exported)}`, (route) => route.fulfill({ status: 404 }));

  test("the page of a link offers to try again", async () => {
    await shown.cluster.put("plan.txt", Buffer.from("Tiles first."));
    const { context, page } = await shown.enter();
    const link = await makeLink(page, "plan.txt");
    await removeScript(page, "SharedFile");
    await page.goto(link.href);
    const retry = page.getByRole("button", { name: "Try again" });
    await retry.waitFor();
    await page.unrouteAll();
    await retry.click();
    await expect.poll(() => page.locator("main").innerText()).toContain("Tiles first.");
    await context.close();
  });
});
