import { rm } from "node:fs/promises";
import { must } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { clientOf } from "../../packages/gateway/src/testing/connect-clients.ts";
import { prepareSearch } from "../../packages/gateway/src/testing/searching-gateway.ts";
import { axeFindings } from "./src/accessibility.ts";
import { mustSkipBrowser, rowOf } from "./src/browser.ts";
import { chooseFromMore } from "./src/choose-action.ts";
import { collaborator, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { allowAnyone, openLinks } from "./src/links.ts";

const tile = (page: Page, name: string) => page.locator(`[role=gridcell][data-name="${name}"]`);
const file = (name: string, date: string, tags = {}) => ({
  name,
  content: Buffer.from(JSON.stringify({ takenAtMs: Date.parse(date), ...tags })),
});

describe.skipIf(mustSkipBrowser("photos"))("the timeline of photos", () => {
  let shown: ClusterPage;
  let search: Awaited<ReturnType<typeof prepareSearch>>;
  let folderId: bigint;
  const api = () => apiOf(shown.cluster.gateway, shown.cluster.caller, shown.cluster.scope());
  const store = (...files: ReturnType<typeof file>[]) =>
    api().putFiles({ files: files.map((one) => ({ ...one, parentId: folderId })) });

  beforeAll(async () => {
    search = await prepareSearch();
    shown = await startClusterPage(search.deps);
    folderId = await shown.makeFolder("Family");
    for (let year = 2011; year < 2020; year++)
      await store(
        ...Array.from({ length: 45 }, (_, at) =>
          file(`${year}-${at}.gif`, `${year}-06-${28 - (at >> 3)}T12:${59 - at}Z`),
        ),
      );
    await store(
      ...["pair.jpg", "pair.nef"].map((name) => file(name, "2024-05-01T23:30Z", { camera: "X", name })),
      file("clip.mp4", "2024-04-01T03:00Z", { isTakenAtUtc: true }),
    );
    const tileCount = async () => (await api().listPhotos({ folderId, limit: 500 })).photos.length;
    await vi.waitUntil(async () => (await tileCount()) === 407, { timeout: 60_000, interval: 500 });
  });
  afterAll(async () => {
    await shown.stop();
    await rm(search.directory, { recursive: true });
  });

  test("a link's visitor in Los Angeles selects by touch, jumps to a year and watches a slideshow", async () => {
    const links = clientOf(shown.cluster, LinkService, shown.cluster.bearer.Authorization.slice("Bearer ".length));
    const { page, context, problems } = await shown.visit({
      width: 390,
      isTouch: true,
      timezoneId: "America/Los_Angeles",
    });
    await page.clock.install();
    await page.goto(must((await links.createLink({ entryId: folderId })).link, "made").address);
    await page.getByRole("button", { name: "Photos" }).tap();
    await page.getByRole("gridcell", { name: "pair.jpg + pair.nef, 1 May 2024 at 23:30" }).waitFor();
    await page.getByRole("heading", { name: "31 Mar 2024" }).waitFor();
    const session = await context.newCDPSession(page);
    const touch = async (type: "touchStart" | "touchMove", name: string) => {
      const { x, y } = must((await tile(page, name).boundingBox()) ?? undefined, "it is visible");
      await session.send("Input.dispatchTouchEvent", { type, touchPoints: [{ x: x + 50, y: y + 50 }] });
    };
    await touch("touchStart", "2019-0.gif");
    await page.getByRole("toolbar").getByText("1 selected").waitFor();
    await touch("touchMove", "2019-5.gif");
    await page.getByRole("toolbar").getByText("6 selected").waitFor();
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await page.getByRole("button", { name: "Clear the selection" }).tap();
    await page.getByRole("combobox", { name: "Go to a year" }).selectOption("2012");
    await tile(page, "2013-44.gif").waitFor();
    await page.getByRole("button", { name: "Slideshow" }).tap();
    await page.getByRole("dialog", { name: "2012-0.gif" }).waitFor();
    await page.clock.fastForward(4000);
    await page.getByRole("dialog", { name: "2012-1.gif" }).waitFor();
    await page.getByRole("button", { name: "Stop the slideshow" }).tap();
    await page.getByRole("button", { name: "Back to the list" }).tap();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(problems).toEqual([]);
    await context.close();
  });

  test("an album refers to its photos, is shared with a colleague and by a link, and loses a removed photo", async () => {
    await shown.makeFolder("Older", await shown.makeFolder("Albums"));
    const { page, problems, leave } = await shown.enter({ path: "/photos" });
    await tile(page, "2019-0.gif").click({ button: "right" });
    await chooseFromMore(page, "Add to album…");
    await page.getByLabel("Album name").fill("Summer");
    await page.getByRole("button", { name: "Create album" }).click();
    await page.getByText("Added 1 file to the album “Summer”").waitFor();
    await tile(page, "2019-1.gif").click({ button: "right" });
    await chooseFromMore(page, "Add to album…");
    await page.getByRole("group", { name: "Your albums" }).getByRole("button", { name: "Summer" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Add to album" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await shown.names("/Albums")).toEqual(["Older"]);

    await page.getByRole("button", { name: "Albums" }).click();
    await page.getByRole("link", { name: /^Older.*Folder$/ }).waitFor();
    await page.getByRole("link", { name: /^Summer.*2 files$/ }).click();
    await page.getByRole("button", { name: "Share", exact: true }).click();
    const dialog = page.getByRole("dialog", { name: "Share “Summer”" });
    await dialog.getByRole("combobox").fill(collaborator.email);
    await dialog.getByRole("button", { name: "Share", exact: true }).click();
    await dialog.getByRole("button", { name: "Remove access" }).waitFor();
    await allowAnyone(page);
    const address = await dialog.getByLabel("Link URL").inputValue();
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await dialog.getByRole("button", { name: "Close" }).click();

    await tile(page, "2019-0.gif").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Remove from album" }).click();
    await tile(page, "2019-0.gif").waitFor({ state: "detached" });
    expect(await shown.find("/Family/2019-0.gif")).toBeDefined();

    const visitor = await shown.visit();
    await visitor.page.goto(address);
    await visitor.page.getByRole("button", { name: "Slideshow" }).waitFor();
    const colleague = await shown.enter({ account: collaborator, path: "/photos?view=albums" });
    await colleague.page.getByRole("link", { name: /^Summer.*1 file/ }).click();
    for (const other of [visitor, colleague]) {
      await tile(other.page, "2019-1.gif").waitFor();
      await expect.poll(() => tile(other.page, "2019-0.gif").count()).toBe(0);
      expect(other.problems).toEqual([]);
      await other.leave();
    }

    await page.getByRole("button", { name: "Delete album" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete album" }).click();
    await page.getByRole("link", { name: /^Older/ }).waitFor();
    expect([(await fetch(`${address}/download`)).status, problems]).toEqual([404, []]);
    await leave();
  });

  test("one link opens several items, and an item's Share dialog takes it out again", async () => {
    const papersId = await shown.makeFolder("Papers");
    await api().putFiles({ files: ["a.txt", "b.txt"].map((name) => ({ name, parentId: papersId })) });
    const rootNames = await shown.names("/");
    const { page, problems, leave } = await shown.enter({ path: `/f/${papersId}` });
    await rowOf(page, "a.txt").click();
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Control+s");
    const dialog = page.getByRole("dialog", { name: "Share 2 items" });
    await dialog.getByLabel("Title (optional)").fill("Pack");
    await dialog.getByRole("button", { name: "Create link" }).click();
    const address = await dialog.getByLabel("Link URL").inputValue();
    await dialog.getByRole("button", { name: "Close" }).click();
    expect(await shown.names("/")).toEqual(rootNames);

    await rowOf(page, "a.txt").click();
    const included = (await openLinks(page, "a.txt")).getByRole("group", { name: /^A public link to several items/ });
    await included.getByRole("button", { name: "Remove from that link" }).click();
    await included.waitFor({ state: "detached" });
    const visitor = await shown.visit();
    await visitor.page.goto(address);
    await rowOf(visitor.page, "b.txt").waitFor();
    await expect.poll(() => rowOf(visitor.page, "a.txt").count()).toBe(0);
    expect([visitor.problems, problems]).toEqual([[], []]);
    await visitor.leave();

    await page.goto("/shared-by-me");
    await page.getByRole("button", { name: "Albums and selections (1)" }).click();
    await page.getByRole("menuitem", { name: /^Pack/ }).click();
    await page
      .getByRole("dialog", { name: "Share “Pack”" })
      .getByText(/^Withheld from .*: a\.txt$/)
      .waitFor();
    await leave();
  });

  test("in Tokyo, a photo keeps its time, a pair is renamed and deleted together, and a jump keeps few tiles and its place", async () => {
    const { page, problems, leave } = await shown.enter({ timezoneId: "Asia/Tokyo" });
    await page.getByRole("link", { name: "Photos", exact: true }).click();
    await page.getByRole("button", { name: "2024", exact: true }).click();
    await page.getByRole("gridcell", { name: "clip.mp4, 1 April 2024 at 12:00" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await tile(page, "pair.jpg").click();
    await page.getByRole("button", { name: "Show details" }).click();
    await page.getByRole("complementary").getByText("1 May 2024, 23:30").waitFor();
    await page.getByRole("button", { name: "Hide details" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Rename" }).click();
    await page.getByRole("textbox", { name: "File name" }).fill("both.jpg");
    await page.keyboard.press("Enter");
    await page.getByRole("dialog", { name: "both.jpg + both.nef" }).waitFor();
    await expect.poll(() => shown.find("/Family/both.nef")).toBeDefined();
    await page.getByRole("dialog").getByRole("button", { name: "Move to trash (with paired files)" }).click();
    await page.getByText("Moved 2 items to the trash").waitFor();
    expect(await shown.find("/Family/both.nef")).toBeUndefined();
    await page.getByRole("button", { name: "Back to the list" }).click();
    await page.getByRole("button", { name: "2011", exact: true }).click();
    await tile(page, "2012-44.gif").waitFor();
    await expect.poll(() => page.locator("main [aria-current=true]").innerText()).toBe("2011");
    await expect.poll(() => page.getByRole("gridcell").count()).toBeLessThan(80);
    await store(file("new.gif", "2011-06-28T12:58:30Z"));
    await tile(page, "new.gif").waitFor();
    for (const comeBack of [
      () => page.goBack(),
      () => page.getByRole("link", { name: "Photos", exact: true }).click(),
    ]) {
      await page.getByRole("link", { name: "Starred" }).click();
      await page.getByRole("heading", { name: "Starred", exact: true }).waitFor();
      await comeBack();
      await tile(page, "new.gif").waitFor();
    }
    expect(problems).toEqual([]);
    await leave();
  });

  test("a timeline empties when its share is revoked", async () => {
    await api().setShares({ entryId: folderId, granteeNames: [collaborator.email], role: Role.VIEWER });
    const { page, leave } = await shown.enter({ account: collaborator, path: `/f/${folderId}?view=photos` });
    await tile(page, "clip.mp4").waitFor();
    await api().removeShare({ entryId: folderId, granteeName: collaborator.email });
    await page.getByRole("alert").getByText("you don’t have access").waitFor();
    await expect.poll(() => page.getByRole("gridcell").count()).toBe(0);
    await leave();
  });
});
