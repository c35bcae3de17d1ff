import { rm } from "node:fs/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { prepareSearch } from "../../packages/gateway/src/testing/searching-gateway.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf, untilFocused, type Visitor } from "./src/browser.ts";
import { collaborator, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

describe.skipIf(mustSkipBrowser("search"))("search in the web app", () => {
  let shown: ClusterPage;
  let visitor: Visitor;
  let search: Awaited<ReturnType<typeof prepareSearch>>;

  beforeAll(async () => {
    search = await prepareSearch();
    shown = await startClusterPage(search.deps);
  });
  afterAll(async () => {
    await shown.stop();
    await rm(search.directory, { recursive: true });
  });
  beforeEach(async () => {
    visitor = await shown.enter();
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.leave();
  });

  test("the search field finds a name as it is typed; Back returns to the results, and Esc leaves them", async () => {
    const { page } = visitor;
    const field = page.getByRole("searchbox");
    const result = page.getByRole("grid", { name: "Results" }).getByRole("rowheader");
    await rowOf(page, "notes.md").click();
    await page.keyboard.press("/");
    await page.locator("#search:focus").waitFor();
    const entered = Promise.withResolvers<void>();
    await page.route(/\/Search$/, (route) => entered.promise.then(() => route.fallback()));
    await page.keyboard.type("VÉR.ts ser");
    // Press Enter before the results have loaded.
    await page.keyboard.press("Enter");
    entered.resolve();
    await page.locator("[data-name='server.ts']:focus-within").waitFor();
    await expect.poll(() => result.allInnerTexts()).toEqual([expect.stringContaining("server.ts")]);
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").getByText("server.ts").first().waitFor();
    await page.goBack();
    await result.waitFor();
    await expect.poll(() => field.inputValue()).toBe("VÉR.ts ser");
    search.workers.heldNames.add("Crossing.txt");
    await shown.cluster.store(
      "Crossing.txt",
      Buffer.from(`${"Pack the tent. ".repeat(9)}Take the <b>Ferry</b> at six. ${"Then walk. ".repeat(30)}`),
    );
    await field.fill("ferry");
    await page.getByRole("status").getByText("Still indexing files…").waitFor();
    search.workers.heldNames.clear();
    await result.filter({ hasText: "Take the <b>Ferry</b> at six" }).locator("mark", { hasText: "Ferry" }).waitFor();
    // On a phone, a long excerpt must not cover the following results.
    await page.setViewportSize({ width: 390, height: 844 });
    const excerptHeight = async () => (await result.locator("small").boundingBox())?.height;
    await page.getByRole("button", { name: "Open the menu" }).waitFor();
    await expect.poll(excerptHeight).toBeLessThan(20);
    await field.fill("no such name");
    await page.getByText("Nothing found for").waitFor();
    await field.press("Escape");
    await rowOf(page, "notes.md").waitFor();
    await expect.poll(() => field.inputValue()).toBe("");
  });

  test("a search can be limited to the folder where it began and to a person, also after Enter", async () => {
    const { page } = visitor;
    const parent = String(await shown.makeFolder("Lake house"));
    await shown.cluster.put("gable 1.bin", Buffer.from("1"), { parent });
    await shown.cluster.put("gable 2.bin", Buffer.from("2"));
    await goWithin(page, `/f/${parent}`);
    await rowOf(page, "gable 1.bin").waitFor();
    await page.getByRole("searchbox").pressSequentially("gable");
    await page.keyboard.press("Enter");
    await untilFocused(rowOf(page, "gable 2.bin"));
    await page.getByRole("button", { name: "Search only in “Lake house”" }).click();
    await rowOf(page, "gable 2.bin").waitFor({ state: "detached" });
    await rowOf(page, "gable 1.bin").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("button", { name: "Changed by" }).click();
    await page.getByLabel("Name or e-mail address").fill(collaborator.email);
    // The popup is modal, so the buttons that it partly covers cannot be clicked.
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.keyboard.press("Enter");
    await page.getByText("Nothing matches your filters").waitFor();
  });

  test("the menu of a search result can download the file and open its folder", async () => {
    const { page } = visitor;
    await page.getByRole("searchbox").fill("server.ts");
    const results = page.getByRole("grid", { name: "Results" });
    await results.getByRole("rowheader").click({ button: "right" });
    const downloading = page.waitForEvent("download");
    await page.getByRole("menuitem", { name: "Download" }).click();
    expect((await downloading).suggestedFilename()).toBe("server.ts");
    await results.getByRole("button", { name: "Actions for server.ts" }).click();
    await page.getByRole("menuitem", { name: "Show in folder" }).click();
    await results.waitFor({ state: "detached" });
    await rowOf(page, "server.ts").waitFor();
  });

  test("results can be sorted, moved to the trash and restored like the items in a folder", async () => {
    const { page } = visitor;
    const names = () => page.locator("[role=row] [data-part=name]").allInnerTexts();
    const photos = ["IMG_2231.jpg", "IMG_2232.jpg"];
    await page.getByRole("searchbox").fill("IMG_223");
    await page.locator("[role=grid][aria-busy=false]").getByRole("button", { name: "Name" }).click();
    await expect.poll(names).toEqual(photos);
    await page.getByRole("button", { name: "Name", exact: true }).click();
    await expect.poll(names).toEqual(photos.toReversed());
    await rowOf(page, "IMG_2231.jpg").click();
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Delete");
    await page.getByText("Nothing found for").waitFor();
    await page.getByRole("link", { name: "Trash" }).click();
    await rowOf(page, "IMG_2231.jpg").getByText("from My files").click();
    await rowOf(page, "IMG_2232.jpg").click({ modifiers: ["Control"] });
    await page.getByRole("toolbar").getByRole("button", { name: "Restore" }).click();
    await expect.poll(names).not.toEqual(expect.arrayContaining([expect.stringContaining("IMG_223")]));
    await untilFocused(page.getByRole("grid"));
    await page.getByRole("link", { name: "Holdfast" }).click();
    for (const name of photos) await rowOf(page, name).waitFor();
  });

  test("filters are kept in the URL, the viewer steps through results, and a typo shows similar names", async () => {
    const { page } = visitor;
    const field = page.getByRole("searchbox");
    await field.press("Enter");
    await page.getByRole("grid", { name: "Results" }).waitFor();
    await page.getByRole("button", { name: "Type" }).click();
    await page.getByRole("menuitem", { name: "Videos" }).click();
    await page.getByText("2 results").waitFor();
    await field.fill("intervew");
    const similar = page.getByRole("list", { name: "Similar names" });
    await similar.getByRole("link", { name: "interview take 2" }).waitFor();
    await field.press("ArrowDown");
    await untilFocused(similar.getByRole("link").first());
    expect(new URL(page.url()).search).toMatch(/type=video/);
    await page.goto("/search?q=*.mp4&size=under-1mb");
    await page.getByText("1 result", { exact: true }).waitFor();
    await page.getByRole("button", { name: "Clear filters" }).click();
    await page.getByText("2 results").waitFor();
    await page.locator("[data-row='0']").dblclick();
    await page.getByRole("dialog").getByRole("button", { name: "Next" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Previous" }).waitFor();
    await page.keyboard.press("Escape");
    await untilFocused(page.getByRole("grid", { name: "Results" }).locator("[data-row='1'][aria-selected=true]"));
  });

  test("sorting and Select all include the results that have not been loaded yet", async () => {
    const { page } = visitor;
    const folderId = await shown.makeFolder("Pile");
    await Promise.all(Array.from({ length: 60 }, (_, number) => shown.makeFolder(`sheaf ${number}`, folderId)));
    await page.getByRole("searchbox").fill("sheaf");
    await page.getByText("More than 50 results").waitFor();
    await page.locator("[role=grid][aria-busy=false]").getByRole("rowheader").first().click();
    await page.keyboard.press("Control+a");
    await page.getByRole("toolbar").getByText("60 selected").waitFor();
    await page.getByRole("button", { name: "Name", exact: true }).click();
    await rowOf(page, "sheaf 0").and(page.locator("[data-row='0']")).click();
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Delete");
    await expect.poll(() => shown.names("/Pile")).toEqual([]);
  });
});
