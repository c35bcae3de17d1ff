import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, rowOf, signIn, untilFocused, type Visitor } from "./src/browser.ts";
import { chooseFromMore } from "./src/choose-action.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { choose } from "./src/input.ts";

describe.skipIf(mustSkipBrowser("files"))("files in the web app", () => {
  let shown: ClusterPage;
  let visitor: Visitor;

  beforeAll(async () => {
    shown = await startClusterPage({ browser: await launchBrowser({ localNames: ["drive.lan"] }) });
  });
  afterAll(async () => {
    await shown.stop();
    await shown.browser.close();
  });
  beforeEach(async () => {
    visitor = await shown.enter();
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.leave();
  });

  /** More folders in the root would push the files that later tests wait for off the screen. */
  const openNestedFolder = async (name: string, subfolders: readonly string[]) => {
    const folderId = await shown.makeFolder(name, (await shown.find("/Contracts"))?.entryId);
    for (const subfolder of subfolders) await shown.makeFolder(subfolder, folderId);
    await goWithin(visitor.page, `/f/${folderId}`);
  };
  const renameFocused = async (name: string) => {
    await visitor.page.keyboard.press("F2");
    await visitor.page.getByRole("grid").getByRole("textbox").fill(name);
    await visitor.page.keyboard.press("Enter");
  };
  const childNames = () => shown.names("/");
  const feeds = () => [...shown.cluster.requests].filter(({ url = "" }) => url.endsWith("/Watch"));

  test("a rejected rename restores the old name and shows the reason, and the field rejects a slash", async () => {
    const { page } = visitor;
    await rowOf(page, "server.ts").click();
    await page.keyboard.press("F2");
    await page.keyboard.press("Control+a");
    await page.keyboard.type("notes.md");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("already contains an item named").waitFor();
    await rowOf(page, "server.ts").waitFor();
    expect((await childNames()).filter((name) => name === "notes.md")).toHaveLength(1);

    // The field closes when it loses the focus, so the closing menu must not return the focus to the row.
    await rowOf(page, "server.ts").click({ button: "right" });
    await untilFocused(page.getByRole("menu"));
    await page.getByRole("menuitem", { name: "Rename" }).click();
    await page.locator("[role=menu]").waitFor({ state: "detached" });
    await untilFocused(page.getByRole("textbox", { name: "New name for server.ts" }));
    await page.keyboard.press("Control+a");
    await page.keyboard.type("a/b");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("cannot contain").waitFor();
    await page.keyboard.press("Escape");
    await rowOf(page, "server.ts").waitFor();
  });

  test("items in the trash can be restored, and deleting them permanently requires confirmation", async () => {
    const { page } = visitor;
    await rowOf(page, "IMG_2231.jpg").click();
    await rowOf(page, "IMG_2232.jpg").click({ modifiers: ["Control"] });
    await page.keyboard.press("Delete");
    await rowOf(page, "IMG_2232.jpg").waitFor({ state: "detached" });
    await page.getByRole("link", { name: "Trash" }).click();
    await page.getByRole("button", { name: "Restore IMG_2231.jpg" }).click();
    await expect.poll(childNames).toContain("IMG_2231.jpg");
    await page.getByRole("button", { name: "Delete IMG_2232.jpg permanently" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete permanently" }).click();
    await page.getByText("IMG_2232.jpg", { exact: true }).waitFor({ state: "detached" });
    expect(await childNames()).not.toContain("IMG_2232.jpg");
    await page.reload();
    await page.getByRole("heading", { name: "Trash" }).waitFor();
    await page.getByText("Old drafts").waitFor();
    await expect.poll(() => page.getByText("IMG_2232.jpg", { exact: true }).count()).toBe(0);
  });

  test("a folder in the trash can be browsed, and a file in it can be restored to its original path", async () => {
    const { page } = visitor;
    const { gateway, caller, scope } = shown.cluster;
    const topId = await shown.makeFolder("Voyages");
    const parent = String(await shown.makeFolder("North", topId));
    for (const name of ["keep.txt", "leave.txt"]) await shown.cluster.put(name, Buffer.from(`in ${name}`), { parent });
    await gateway.files(caller, scope()).remove({ id: topId });
    // The folder's old URL redirects to the trash.
    await page.goto(`/f/${topId}`);
    await page.getByText("deleted permanently after 30 days").waitFor();
    await rowOf(page, "North").getByText("30 days left").dblclick();
    await rowOf(page, "keep.txt").dblclick();
    const viewer = page.getByRole("dialog");
    await viewer.getByText("in keep.txt").waitFor();
    await viewer.getByRole("button", { name: "Restore" }).click();
    await viewer.getByText("in leave.txt").waitFor();
    expect(await shown.names("/Voyages/North")).toEqual(["keep.txt"]);
    await page.keyboard.press("Escape");
    await page.getByRole("button", { name: "Restore folder" }).click();
    await page
      .getByRole("grid", { name: "North", exact: true })
      .getByRole("button", { name: "Actions for leave.txt" })
      .waitFor();
  });

  test("an action for several entries reports successes, and failures with names and reasons", async () => {
    const { page } = visitor;
    const folderId = await shown.makeFolder("Half gone");
    for (const name of ["a", "b", "c", "d", "e", "f"]) await shown.makeFolder(name, folderId);
    await goWithin(page, `/f/${folderId}`);
    await rowOf(page, "a").click();
    let asked = 0;
    await page.route(/TrashEntry$/, (route) => ((asked += 1) <= 4 ? route.abort() : route.continue()));
    // Ctrl+A on a Russian keyboard.
    await page.locator(":focus").dispatchEvent("keydown", { key: "ф", code: "KeyA", ctrlKey: true });
    await page.keyboard.press("Delete");
    await page.getByText("Moved 2 items to the trash").waitFor();
    await page.getByRole("alert").getByText("4 items could not be deleted").waitFor();
    await page.getByRole("button", { name: "Show all" }).click();
    await expect.poll(() => page.getByRole("dialog").getByRole("listitem").count()).toBe(4);
  });

  test("after a failed deletion, pressing Del again applies to the same item", async () => {
    const { page } = visitor;
    const folderId = await shown.makeFolder("Refused once");
    for (const name of ["first", "second"]) await shown.makeFolder(name, folderId);
    await goWithin(page, `/f/${folderId}`);
    await rowOf(page, "first").click();
    await page.route(/TrashEntry$/, (route) => route.abort(), { times: 1 });
    await page.keyboard.press("Delete");
    await page.getByRole("alert").getByText("first could not be deleted").waitFor();
    await expect.poll(() => page.locator(":focus").textContent()).toContain("first");
    await page.keyboard.press("Delete");
    await page.getByText("Moved first to the trash").waitFor();
  });

  test("a rename, a deletion and their undos take effect in order, although the rename is delayed", async () => {
    const { page } = visitor;
    await openNestedFolder("In order", ["draft", "other"]);
    await rowOf(page, "draft").click();
    const outcomes: string[] = [];
    page.on("response", (response) => {
      const method = /(Move|Trash|Restore)Entry$/.exec(response.url())?.[1];
      if (method !== undefined) outcomes.push(`${method} ${response.status()}`);
    });
    const rename = Promise.withResolvers<void>();
    await page.route(/MoveEntry$/, (route) => rename.promise.then(() => route.continue()), { times: 1 });
    await renameFocused("final");
    await untilFocused(rowOf(page, "final"));
    await page.keyboard.press("Delete");
    await page.getByText("Moved final to the trash").waitFor();
    await page.keyboard.press("Control+z");
    await page.keyboard.press("Control+z");
    rename.resolve();
    await expect.poll(() => outcomes).toEqual(["Move 200", "Trash 200", "Restore 200", "Move 200"]);
    await rowOf(page, "draft").waitFor();
    expect(await shown.names("/Contracts/In order")).toEqual(["draft", "other"]);
  });

  test("a deletion that follows a refused rename reports the name that the item really has", async () => {
    const { page } = visitor;
    await openNestedFolder("Not renamed", ["draft"]);
    await rowOf(page, "draft").click();
    const rename = Promise.withResolvers<void>();
    await page.route(/MoveEntry$/, (route) => rename.promise.then(() => route.abort()));
    await renameFocused("final");
    await untilFocused(rowOf(page, "final"));
    await page.keyboard.press("Delete");
    rename.resolve();
    await page.getByText("Moved draft to the trash").waitFor();
  });

  test("a rename that follows a refused one keeps the extension that was typed", async () => {
    const { page } = visitor;
    await openNestedFolder("Renamed twice", ["first.a", "taken.b"]);
    await rowOf(page, "first.a").click();
    const refusal = Promise.withResolvers<void>();
    await page.route(/MoveEntry$/, (route) => refusal.promise.then(() => route.continue()), { times: 1 });
    await renameFocused("taken.b");
    await untilFocused(page.locator(`[role=row][data-name="taken.b"][aria-selected=true]`));
    await renameFocused("third.c");
    refusal.resolve();
    await expect.poll(() => shown.names("/Contracts/Renamed twice")).toEqual(["taken.b", "third.c"]);
  });

  test("a checksum that was not computed during the upload appears on request", async () => {
    const bytes = Buffer.alloc(4 * 2 ** 20 + 1, "two chunks");
    const { gateway, caller, scope } = shown.cluster;
    const body = { source: Readable.from([bytes]), skipsSha256: true };
    const entry = await gateway.files(caller, scope()).write({ parent: { path: "/" }, name: "unhashed.bin" }, body);
    expect(entry.sha256).toHaveLength(0);
    const { page } = visitor;
    // The list renders only the rows on the screen, and this file is near its end.
    await page.reload();
    await page.locator("[role=row][data-name]").first().click();
    await page.keyboard.press("End");
    await rowOf(page, "unhashed.bin").click();
    await page.getByRole("button", { name: "Show details" }).click();
    await page.getByText("Checksum and exact size").click();
    await page.getByText(`SHA-256 ${createHash("sha256").update(bytes).digest("hex")}`).waitFor();
  });

  test("the checksum can be copied over plain HTTP on a local network host name", async () => {
    const bytes = Buffer.from("sealed");
    await shown.cluster.store("sealed.txt", bytes);
    await visitor.leave();
    visitor = await shown.visit({ url: shown.cluster.origin.replace("127.0.0.1", "drive.lan") });
    const { page } = visitor;
    await signIn(page, seedAccount);
    await expect.poll(() => page.evaluate(() => isSecureContext)).toBe(false);
    await rowOf(page, "sealed.txt").click();
    await page.getByRole("button", { name: "Show details" }).click();
    await page.getByText("Checksum and exact size").click();
    await page.getByRole("button", { name: "Copy checksum" }).click();
    await page.getByRole("button", { name: "Copied" }).waitFor();
    await rowOf(page, "sealed.txt").click();
    await page.keyboard.press("F2");
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Control+v");
    const field = page.getByRole("textbox", { name: "New name for sealed.txt" });
    await expect.poll(() => field.inputValue()).toBe(createHash("sha256").update(bytes).digest("hex"));
  });

  test("changes in another tab appear without a reload, and another tab takes over the shared change feed", async () => {
    const second = await shown.visit({ context: visitor.context });
    await second.page.goto("/");
    await rowOf(second.page, "notes.md").waitFor();
    await rowOf(visitor.page, "notes.md").click();
    await visitor.page.keyboard.press("F2");
    await visitor.page.keyboard.type("minutes");
    await visitor.page.keyboard.press("Enter");
    await rowOf(second.page, "minutes.md").waitFor();
    await expect.poll(() => feeds().length, { timeout: 20_000 }).toBe(1);
    await shown.makeFolder("Seen by both");
    await Promise.all([visitor.page, second.page].map((page) => rowOf(page, "Seen by both").waitFor()));
    await visitor.page.close();
    await shown.makeFolder("Seen after the hand-over");
    await rowOf(second.page, "Seen after the hand-over").waitFor();
    await expect.poll(() => feeds().length, { timeout: 20_000 }).toBe(1);
    expect(second.problems).toEqual([]);
  });

  test("a visible tab takes the change feed from a suspended tab, and a tab notices missed messages", async () => {
    const { page, context } = visitor;
    await expect.poll(() => feeds().length).toBe(1);
    const second = await shown.visit({ context });
    await second.page.goto("/");
    await rowOf(second.page, "Design").waitFor();
    const session = await context.newCDPSession(page);
    await session.send("Debugger.enable");
    const paused = new Promise((resolve) => session.once("Debugger.paused", resolve));
    await session.send("Debugger.pause");
    await paused;
    await shown.makeFolder("A change while suspended");
    await rowOf(second.page, "A change while suspended").waitFor();
    await session.detach();
    await rowOf(page, "A change while suspended").waitFor();
    await expect.poll(() => feeds().length).toBe(1);

    // A browser may drop the messages for a suspended tab.
    const restore = await second.page.evaluateHandle(() => {
      const original = Object.getOwnPropertyDescriptors(BroadcastChannel.prototype);
      BroadcastChannel.prototype.postMessage = () => undefined;
      return () => void Object.defineProperties(BroadcastChannel.prototype, original);
    });
    await shown.makeFolder("A missed change");
    await rowOf(second.page, "A missed change").waitFor();
    await restore.evaluate((run) => run());
    await rowOf(page, "A missed change").waitFor();
    expect(second.problems).toEqual([]);
  });

  test("a lost connection is shown, and missed changes are loaded later", async () => {
    const { page } = visitor;
    await rowOf(page, "notes.md").or(rowOf(page, "minutes.md")).waitFor();
    await expect.poll(() => feeds().length).toBe(1);
    // Only RPC calls are blocked, because scripts that are preloaded during idle time may still be loading.
    const calls = /\/holdfast\./;
    await page.route(calls, (route) => route.abort("internetdisconnected"));
    for (const { socket } of feeds()) socket.destroy();
    await page.getByText("Reconnecting…").waitFor();
    await shown.makeFolder("Made meanwhile");
    await page.unroute(calls);
    await rowOf(page, "Made meanwhile").waitFor();
    await page.getByText("Reconnecting…").waitFor({ state: "detached" });
  });

  test("a folder with 2,000 rows scrolls straight to the end, renders few rows and sends few requests", async () => {
    const { page } = visitor;
    const archive = await shown.makeFolder("Photo archive");
    await Promise.all(Array.from({ length: 2000 }, (_, at) => shown.makeFolder(`photo ${at + 1}.jpg`, archive)));
    await goWithin(page, `/f/${archive}`);
    await rowOf(page, "photo 1.jpg").waitFor();
    await rowOf(page, "photo 1.jpg").click();
    let callCount = 0;
    page.on("request", () => callCount++);
    await page.keyboard.press("End");
    await rowOf(page, "photo 2000.jpg").waitFor();
    await expect
      .poll(() => page.evaluate(() => document.activeElement?.getAttribute("data-name")))
      .toBe("photo 2000.jpg");
    await expect.poll(() => page.getByRole("grid").getAttribute("aria-rowcount")).toBe("2001");
    const scroller = page.getByTestId("rows");
    await expect.poll(() => scroller.evaluate((element) => element.scrollHeight)).toBeGreaterThan(79_000);
    for (let step = 0; step < 20; step++)
      await scroller.evaluate((element, top) => element.scrollTo(0, top), step * 4000);
    await expect.poll(() => page.locator("[data-row]:not([aria-busy])").count()).toBeGreaterThan(15);
    await expect.poll(() => page.locator("[data-row]").count()).toBeLessThanOrEqual(60);
    expect(callCount).toBeLessThan(60);
    await page.keyboard.press("Control+a");
    await page.getByText("2,000 selected").first().waitFor();
  });

  test("a file can be duplicated, copied and cut with the keyboard and with menus", async () => {
    const { page } = visitor;
    const folderId = await shown.makeFolder("Pasting");
    await shown.makeFolder("inner", folderId);
    await shown.cluster.put("a.txt", Buffer.from("text"), { parent: String(folderId) });
    await goWithin(page, `/f/${folderId}`);
    await rowOf(page, "a.txt").click();
    await rowOf(page, "a.txt").press("Control+d");
    await rowOf(page, "a (2).txt").click();
    await rowOf(page, "a (2).txt").press("Control+x");
    await rowOf(page, "inner").click({ button: "right" });
    await chooseFromMore(page, "Paste into this folder");
    await rowOf(page, "a (2).txt").waitFor({ state: "detached" });
    await rowOf(page, "a.txt").click();
    await rowOf(page, "a.txt").press("Control+c");
    await rowOf(page, "inner").dblclick();
    await page.getByRole("grid", { name: "inner" }).waitFor();
    await page.getByRole("button", { name: "Paste 1 item" }).click();
    await rowOf(page, "a.txt").press("Control+v");
    await rowOf(page, "a (3).txt").waitFor();
    expect(await shown.names("/Pasting")).toEqual(["inner", "a.txt"]);
    expect(String(await shown.read("/Pasting/inner/a (3).txt"))).toBe("text");
  });

  test("the longest menu has ten items, and its submenu and the details tabs work by keyboard", async () => {
    const { page } = visitor;
    const folderId = await shown.makeFolder("Menus");
    await shown.cluster.put("a.zip", Buffer.from("text"), { parent: String(folderId) });
    await goWithin(page, `/f/${folderId}`);
    const item = (name: string) => page.getByRole("menuitem", { name, exact: true });
    await rowOf(page, "a.zip").click();
    await page.keyboard.press("Shift+F10");
    await expect.poll(() => page.getByRole("menuitem").count()).toBe(10);
    await untilFocused(page.getByRole("menu"));
    await item("More").press("Enter");
    await untilFocused(item("Open in a new tab"));
    expect(await axeFindings(page, "[role=menu]")).toEqual([]);
    await page.keyboard.press("ArrowLeft");
    await untilFocused(item("More"));
    await page.keyboard.press("ArrowRight");
    await untilFocused(item("Open in a new tab"));
    await choose(item("Star"), "keyboard");
    await rowOf(page, "a.zip").getByRole("img", { name: "Starred" }).waitFor();
    await untilFocused(rowOf(page, "a.zip"));
    await page.keyboard.press("Alt+Enter");
    await page.getByRole("tabpanel", { name: "Details" }).getByRole("heading", { name: "Storage" }).waitFor();
    await expect.poll(() => page.getByRole("button", { name: /^Share…?$/ }).count()).toBe(1);
    await page.getByRole("tab", { name: "Details" }).press("ArrowRight");
    await page.getByRole("tabpanel", { name: "Versions" }).getByText("Saved by you").waitFor();
    expect(await axeFindings(page, "aside")).toEqual([]);
    await page.keyboard.press("Alt+Enter");
  });

  test("on a phone, the submenu stars and duplicates a file, and the viewer shows Share", async () => {
    const folderId = await shown.makeFolder("Tapping");
    await shown.cluster.put("a.txt", Buffer.from("text"), { parent: String(folderId) });
    const { page, context } = await shown.enter({ width: 390, height: 844, isTouch: true, path: `/f/${folderId}` });
    await rowOf(page, "a.txt").locator("[data-part=more]").tap();
    await chooseFromMore(page, "Star", "tap");
    await expect.poll(() => page.getByRole("row", { selected: true }).count()).toBe(0);
    await rowOf(page, "a.txt").locator("[data-part=more]").tap();
    await chooseFromMore(page, "Copy to…", "tap");
    await page.getByRole("button", { name: "Copy to Tapping" }).tap();
    await rowOf(page, "a (2).txt").waitFor();
    await goWithin(page, `/f/${folderId}?preview=${(await shown.find("/Tapping/a.txt"))?.entryId}`);
    await page.getByRole("dialog").getByRole("button", { name: "Share…" }).waitFor();
    await context.close();
  });

  test("a missing folder and another user's folder show the same error", async () => {
    const { page } = visitor;
    await goWithin(page, "/f/999999");
    const gone = await page.getByRole("main").getByRole("alert").innerText();
    expect(gone).toMatch(/^This item doesn’t exist, or you don’t have access to it\./);
    const path = `/?preview=${(await shown.find("/server.ts"))?.entryId}`;
    await visitor.leave();
    visitor = await shown.enter({ account: collaborator, path });
    await expect.poll(() => visitor.page.getByRole("dialog").getByRole("alert").innerText()).toBe(gone);
  });
});
