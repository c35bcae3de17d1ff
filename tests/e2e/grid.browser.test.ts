import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { mustSkipBrowser, type Visitor } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

const limits = { timeout: 30_000 };

describe.skipIf(mustSkipBrowser("grid"))("sorting and the grid of pictures", () => {
  let shown: ClusterPage;
  let visitor: Visitor;

  beforeAll(async () => {
    shown = await startClusterPage();
  });
  afterAll(() => shown.stop());
  beforeEach(async () => {
    visitor = await shown.enter();
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.context.close();
  });

  const shownNames = () =>
    visitor.page
      .locator("[data-row]")
      .evaluateAll((rows) =>
        rows
          .sort((left, right) => Number(left.getAttribute("data-row")) - Number(right.getAttribute("data-row")))
          .map((row) => row.getAttribute("data-name") ?? ""),
      );
  const cellOf = (name: string) => visitor.page.locator(`[role=gridcell][data-name=${JSON.stringify(name)}]`);

  test("a click on a column sorts, folders stay first, and the order is remembered", async () => {
    const { page } = visitor;
    await page.getByRole("columnheader", { name: "Size" }).getByRole("button").click();
    await expect
      .poll(async () => (await shownNames()).slice(6, 8), limits)
      .toEqual(["interview take 10.mp4", "interview take 2.mp4"]);
    expect((await shownNames())[0]).toBe("Contracts");
    await page.reload();
    await expect.poll(async () => (await shownNames())[6], limits).toBe("interview take 10.mp4");
    await page.locator('[data-name="Design"]').dblclick();
    await page.getByRole("heading", { name: "Design" }).waitFor();
    await expect
      .poll(() => page.getByRole("columnheader", { name: "Name" }).getAttribute("aria-sort"))
      .toBe("ascending");
  });

  test("arrows go through the pictures in both directions, and Shift selects a range", async () => {
    const { page } = visitor;
    await page.getByRole("button", { name: "Grid", exact: true }).click();
    await cellOf("Contracts").click();
    const columns = Number(await page.getByRole("grid").getAttribute("aria-colcount"));
    expect(columns).toBeGreaterThan(3);
    const names = await shownNames();
    const focused = () => page.evaluate(() => document.activeElement?.getAttribute("data-name"));
    await page.keyboard.press("ArrowRight");
    await expect.poll(focused, limits).toBe(names[1]);
    await page.keyboard.press("ArrowDown");
    await expect.poll(focused, limits).toBe(names[1 + columns]);
    await page.keyboard.press("Shift+ArrowUp");
    await page
      .getByText(`${columns + 1} selected`)
      .first()
      .waitFor();
    expect(await axeFindings(page)).toEqual([]);
  });

  test("hundreds of pictures: the end at once, and few of them in the document", async () => {
    const { page } = visitor;
    const archive = await shown.makeFolder("Photo archive");
    await Promise.all(Array.from({ length: 600 }, (_, at) => shown.makeFolder(`photo ${at + 1}.jpg`, archive)));
    await page.goto(`/f/${archive}`);
    await page.getByRole("button", { name: "Grid", exact: true }).click();
    await cellOf("photo 1.jpg").click();
    await page.keyboard.press("End");
    await cellOf("photo 600.jpg").waitFor();
    await expect.poll(() => page.locator("[data-row]").count()).toBeLessThan(80);
  });
});
