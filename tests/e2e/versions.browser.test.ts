import { readFile } from "node:fs/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { Requester } from "../../packages/gateway/src/fs/requester.ts";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf, type Visitor } from "./src/browser.ts";
import { chooseFromMore } from "./src/choose-action.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

describe.skipIf(mustSkipBrowser("versions"))("version history, folder sizes and stars in the web app", () => {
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
    await visitor.leave();
  });

  test("new versions appear live, and can be named, downloaded, viewed, restored and deleted", async () => {
    const { page } = visitor;
    const parent = String(await shown.makeFolder("Drafts"));
    const store = (text: string) => shown.cluster.put("offer.txt", Buffer.from(text), { parent, conflict: "replace" });
    await store("first");
    await goWithin(page, `/f/${parent}`);
    await rowOf(page, "offer.txt").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Version history" }).click();
    const timeline = page.getByRole("region", { name: "Version history" });
    await timeline.getByText("no older versions yet").waitFor();
    await page.locator("[aria-label='Version history']:focus").waitFor();
    await store("second");
    const second = timeline.getByRole("listitem").nth(1);
    const choose = async (action: string) => {
      await second.getByRole("button", { name: "Actions" }).click();
      await page.getByRole("menuitem", { name: action }).click();
    };
    await choose("Name and pin…");
    await page.getByLabel("Version name").fill("As sent");
    await page.getByLabel("Version name").press("Enter");
    await second.getByText("As sent").waitFor();
    const [download] = await Promise.all([page.waitForEvent("download"), choose("Download")]);
    expect(await readFile(await download.path(), "utf8")).toBe("first");
    await second.getByText("As sent").click();
    await page.getByRole("dialog").getByText("first", { exact: true }).waitFor();
    await page.goBack();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await second.getByText("As sent").click();
    await page.getByRole("dialog").getByRole("button", { name: "Restore" }).click();
    await timeline.getByText("Restored from “As sent”").waitFor();
    await timeline.getByText(/2.older versions, using 6/).waitFor();
    expect(String(await shown.read("/Drafts/offer.txt"))).toBe("first");
    expect(await axeFindings(page, "[aria-label=Details]")).toEqual([]);
    await choose("Delete…");
    await page.getByRole("button", { name: "Delete permanently" }).click();
    await timeline.getByText(/1.older version, using 0/).waitFor();
  });

  test("folder sizes and tree arrows follow changes in deep subfolders, and the details list a file's nodes", async () => {
    const { page } = visitor;
    const top = await shown.makeFolder("Sizes");
    const [deep, flat] = [await shown.makeFolder("Deep", top), await shown.makeFolder("Flat", top)];
    const inner = String(await shown.makeFolder("Inner", deep));
    const parts = await Promise.all(Array.from({ length: 12 }, (_, count) => shown.makeFolder(`Part ${count}`, deep)));
    await shown.cluster.put("here.bin", Buffer.alloc(50_000), { parent: String(top) });
    await shown.cluster.put("note.txt", Buffer.alloc(10), { parent: String(flat) });
    await goWithin(page, `/f/${top}`);
    await rowOf(page, "Flat").getByText("10 B", { exact: true }).waitFor();
    await page.getByRole("treeitem", { name: "Sizes" }).press("ArrowRight");
    await page.getByRole("treeitem", { name: "Deep", expanded: false }).waitFor();
    await page.locator(`[role=treeitem][data-id='${flat}']:not([aria-expanded])`).waitFor();
    await shown.cluster.put("far.bin", Buffer.alloc(70_000), { parent: inner });
    await shown.makeFolder("New", flat);
    await rowOf(page, "Deep").getByText("70 kB", { exact: true }).waitFor();
    await page.locator(`[role=treeitem][data-id='${flat}'][aria-expanded]`).waitFor();
    // So many folders change together that the web app reloads the list instead of requesting each size.
    const { gateway, caller, scope } = shown.cluster;
    const files = parts.map((parentId) => ({ parentId, name: "part", content: Buffer.alloc(1000) }));
    await apiOf(gateway, caller, scope()).putFiles({ files });
    await rowOf(page, "Deep").getByText("82 kB", { exact: true }).waitFor();
    await rowOf(page, "here.bin").click();
    await page.keyboard.press("Alt+Enter");
    await page.getByText("3 replicas, checked just now").click();
    await page.getByRole("list", { name: "Nodes with replicas" }).getByRole("listitem").nth(2).waitFor();
    await rowOf(page, "Flat").click();
    await page.getByText("Application data", { exact: true }).press("Enter");
    await page.getByRole("checkbox", { name: "Mark this folder as application data" }).press("Space");
    const setting = () => new Requester(gateway.masters, caller, scope()).query("getAppData", { entryId: flat });
    await expect.poll(async () => (await setting()).isOn).toBe(true);
  });

  test("a star appears in another tab, and an opened file moves to the top of Recent", async () => {
    const { page, context } = visitor;
    const parent = String(await shown.makeFolder("Kitchen"));
    for (const name of ["plan.txt", "quote.txt"]) await shown.cluster.put(name, Buffer.from(name), { parent });
    await goWithin(page, `/f/${parent}`);
    await rowOf(page, "plan.txt").waitFor();
    const other = await context.newPage();
    await other.goto("/starred");
    await other.getByText("No starred items").waitFor();
    await rowOf(page, "plan.txt").click({ button: "right" });
    await chooseFromMore(page, "Star");
    await rowOf(other, "plan.txt").getByRole("img", { name: "Starred" }).waitFor();
    await other.getByRole("link", { name: "Recent" }).click();
    await rowOf(other, "plan.txt").getByText("Uploaded by you · Kitchen").waitFor();
    await rowOf(page, "plan.txt").dblclick();
    await other.locator("[data-row='0'][data-name='plan.txt']").getByText("Opened by you").waitFor();
    await rowOf(other, "plan.txt").locator("[data-part=check]").click();
    await other.getByRole("toolbar").getByRole("button", { name: "Remove star" }).click();
    await page.locator("[aria-label=Starred]").waitFor({ state: "detached" });
  });

  test("over plain HTTP, leaving a page releases the change feed, so the next page loads its stars immediately", async () => {
    const { page, context } = visitor;
    const script = await context.addInitScript("delete Navigator.prototype.locks");
    await context.route("/blank", (route) => route.fulfill({ contentType: "text/html", body: "" }));
    const leases = () => page.evaluate("Object.keys(localStorage).filter((key) => key.startsWith('holdfast.feed.'))");
    await Promise.all([page.waitForResponse(/Watch$/), page.reload()]);
    await expect.poll(leases).toHaveLength(1);
    await page.goto("/blank");
    await expect.poll(leases).toEqual([]);
    await script.dispose();
  });

  test("the selection toolbar fits on the storage page, and the Star button keeps the focus", async () => {
    const { page } = visitor;
    await shown.cluster.put("large.bin", Buffer.alloc(70_000));
    await goWithin(page, "/storage");
    await page.getByText(/^Files smaller than .* are not listed/).waitFor();
    await rowOf(page, "large.bin").click();
    const bar = page.getByRole("toolbar");
    await bar.getByRole("button", { name: "Star", exact: true }).press("Enter");
    await bar.getByRole("button", { name: "Remove star" }).waitFor();
    await expect.poll(() => bar.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
    await bar.locator("[aria-label='Remove star']:focus").waitFor();
  });

  test("a long version history shows the newest versions first, and the rest on request", async () => {
    const { page } = visitor;
    const { cluster } = shown;
    const request = { name: "Logger", isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
    const password = await cluster.gateway.appPasswords.create(cluster.caller, request, cluster.scope());
    const parent = String(await shown.makeFolder("Logs"));
    // Versions saved by the owner and by an app count towards separate limits.
    for (let count = 0; count < 60; count++) {
      const headers = count < 30 ? {} : { Authorization: `Bearer ${password}` };
      await cluster.put("log.txt", Buffer.from(String(count)), { parent, conflict: "replace", headers });
    }
    await goWithin(page, `/f/${parent}`);
    await rowOf(page, "log.txt").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Version history" }).click();
    const rows = page.getByRole("region", { name: "Version history" }).getByRole("listitem");
    await expect.poll(() => rows.count()).toBe(20);
    await page.getByRole("button", { name: "Show more (40 left)" }).click();
    await expect.poll(() => rows.count()).toBe(40);
  });

  test("the storage page deletes older versions and empties the trash", async () => {
    const { page } = visitor;
    // Together with the versions from the previous test, these are too many for one batch.
    for (let count = 0; count < 8; count++) await shown.cluster.store("diary.txt", Buffer.alloc(count + 1));
    await shown.cluster.put("old film.mp4", Buffer.alloc(2_000_000));
    await goWithin(page, "/storage");
    await page.getByText(/^Videos.4\.2 MB$/).waitFor();
    await rowOf(page, "old film.mp4").click();
    await page.keyboard.press("Delete");
    await page.getByRole("button", { name: "Empty the trash" }).click();
    await page.getByRole("button", { name: "Delete permanently" }).click();
    await page.getByText("No files").waitFor();
    await page.getByRole("button", { name: "Delete older versions" }).click();
    await page.getByRole("radio", { name: "All older versions", checked: true }).waitFor();
    await page.getByRole("button", { name: "Delete permanently" }).click();
    await page.getByRole("heading", { name: "Nothing to clean up" }).waitFor();
    expect(await shown.read("/diary.txt")).toHaveLength(8);
  });
});
