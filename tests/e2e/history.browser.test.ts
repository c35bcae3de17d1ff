import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { dayMs, hourMs, must, roles } from "@holdfast/base";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { GetRewindResponseSchema } from "@holdfast/proto/rewind/v1/rewind";
import { signIn } from "@holdfast/tests-harness";
import type { Locator, Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { axeFindings, axeFindingsInBothThemes } from "./src/accessibility.ts";
import { invoiceCount, photo, playBadDay, readme, startInThePast } from "./src/bad-day.ts";
import { goWithin, mustSkipBrowser, rowOf, untilFocused, type Visitor } from "./src/browser.ts";
import { collaborator, seedAccount, type ClusterPage } from "./src/cluster-page.ts";

const lockRequest = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`;

/** Makes a finished rewind look as if it were still running, because a small rewind ends within milliseconds. */
async function answerAsRunning(route: Route): Promise<void> {
  const answer = fromBinary(GetRewindResponseSchema, await (await route.fetch()).body());
  Object.assign(must(answer.rewind, "the rewind exists"), { state: RewindState.RUNNING, progress: 0.4 });
  const body = Buffer.from(toBinary(GetRewindResponseSchema, answer));
  await route.fulfill({ contentType: "application/proto", body });
}

/** The owner of a folder finds the attack in `playBadDay`, and undoes it. The tests run in order. */
describe.skipIf(mustSkipBrowser("history"))("History and Rewind", () => {
  let shown: ClusterPage;
  let story: Awaited<ReturnType<typeof playBadDay>>;
  let owner: Visitor;
  let page: Page;
  let beforeAttack: string;

  beforeAll(async () => {
    shown = await startInThePast();
    story = await playBadDay(shown);
    beforeAttack = `/history/${story.folderId}?at=${story.beforeMs}`;
    owner = await shown.enter();
    ({ page } = owner);
  }, 300_000);
  afterAll(async () => shown.stop());

  const button = (name: string | RegExp, within: Page | Locator = page) =>
    within.getByRole("button", { name, exact: true });
  const dialog = (name: string) => page.getByRole("dialog", { name });
  const shownMs = () => Number(new URL(page.url()).searchParams.get("at"));
  const read = async (path: string) => String(await shown.read(`/Studio/${path}`));
  const download = async (trigger: Locator) => {
    const [file] = await Promise.all([page.waitForEvent("download"), trigger.click()]);
    return { name: file.suggestedFilename(), bytes: await readFile(await file.path()) };
  };

  test("clicking the tallest bar leads from the month to the seconds before the attack", async () => {
    await rowOf(page, "Studio").click({ button: "right" });
    await page.getByRole("menuitem", { name: "History" }).click();
    await rowOf(page, `${photo}.locked`).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    const deletions = page.locator("[data-testid=change-chart] path[fill='var(--crit)']");
    const lastSecond = page.getByRole("list", { name: "Periods with changes" }).getByText(/:\d\d:\d\d – .*1\sdeleted/);
    for (let clicks = 0; clicks < 3; clicks++) {
      const counted = page.waitForResponse("**/CountChanges");
      const before = await deletions.first().getAttribute("d");
      await deletions.first().click({ force: true });
      await counted;
      await expect.poll(() => deletions.first().getAttribute("d")).not.toBe(before);
    }
    await lastSecond.first().waitFor({ state: "attached" });
    await rowOf(page, "Contracts").getByRole("img", { name: "Deleted since" }).waitFor();
    await rowOf(page, photo).getByRole("img", { name: "Moved since" }).waitFor();
    expect(Math.abs(shownMs() - story.beforeMs)).toBeLessThan(60_000);
    await page.getByText("You are viewing the past").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
  });

  test("the keyboard moves through time, and the Back button returns", async () => {
    await goWithin(page, beforeAttack);
    await button("Next change").press("Enter");
    await expect.poll(shownMs).toBeGreaterThan(story.beforeMs);
    await page.goBack();
    await expect.poll(shownMs).toBe(story.beforeMs);
    await button("Previous change").press("Enter");
    await expect.poll(shownMs).toBeLessThan(story.beforeMs - dayMs);
    await page.getByRole("slider", { name: "Time" }).press("Home");
    await page.getByRole("alert").getByText("This folder didn’t exist at that time").waitFor();
    await page.keyboard.press("End");
    await rowOf(page, `${photo}.locked`).waitFor();
    await goWithin(page, beforeAttack);
    await rowOf(page, "Contracts").waitFor();
    await page.keyboard.press("ArrowLeft");
    await expect.poll(shownMs).toBeLessThan(story.beforeMs);
    expect(story.beforeMs - shownMs()).toBeLessThan(12 * hourMs);
    await untilFocused(page.getByRole("slider"));
    await page.getByLabel("Date and time").fill("2020-01-01T10:00:05");
    await page.getByRole("alert").getByText("The history doesn’t go back that far").waitFor();
    await goWithin(page, `/history/${story.folderId}?at=${Date.now() + hourMs}`);
    await page.getByRole("alert").getByText("This time is in the future").waitFor();
  });

  test("previews, downloads and subfolders stay in the past, also after a reload", async () => {
    await goWithin(page, beforeAttack);
    await rowOf(page, "Contracts").waitFor();
    await page.getByRole("grid").press("End");
    await rowOf(page, "Read me.md").dblclick();
    await dialog("Read me.md").waitFor();
    await page.reload();
    const image = dialog("Read me.md").getByRole("img", { name: "The lake" });
    await expect.poll(() => image.evaluate((element: HTMLImageElement) => element.naturalWidth)).toBe(2000);
    await page.getByText(/^As of /).waitFor();
    await expect.poll(() => button("Edit").count()).toBe(0);
    expect(String((await download(button("Download", dialog("Read me.md")))).bytes)).toBe(readme);
    await goWithin(page, beforeAttack);
    await rowOf(page, photo).click();
    expect((await download(button("Download", page.getByRole("toolbar")))).name).toBe(photo);
    await rowOf(page, "Contracts").dblclick();
    await rowOf(page, "Lease.txt").waitFor();
    await page.getByText("This folder is now in the trash.").waitFor();
    const zip = await download(button("Download this folder as it was"));
    expect([zip.name, zip.bytes.includes("The lease runs until 2030.")]).toEqual(["Contracts.zip", true]);
    await page.getByRole("navigation", { name: "Breadcrumb" }).getByRole("link", { name: "Studio" }).click();
    await rowOf(page, "Invoices").dblclick();
    await rowOf(page, "Invoice 1.txt").waitFor();
    await button("Name").click();
    await rowOf(page, `Invoice ${invoiceCount}.txt`).waitFor();
    expect(shownMs()).toBe(story.beforeMs);
    await button("Back to the present").click();
    await rowOf(page, "Invoice 1.txt.locked").waitFor();
  });

  test("the document viewer opens a PDF that has been deleted since", async () => {
    const name = "Floor plan, third try.pdf";
    const { entryId } = must(await shown.find(`/Studio/${name}`), "the sample exists");
    await (await signIn(shown.cluster.origin, seedAccount)).drive.trashEntry({ requestId: randomUUID(), entryId });
    await goWithin(page, `${beforeAttack}&preview=${entryId}`);
    await dialog(name).frameLocator("iframe").locator("canvas").first().waitFor();
    await goWithin(page, "/");
  });

  test("an editor can undo only their own changes, and a viewer can only look", async () => {
    const { page: other, leave } = await shown.enter({
      account: collaborator,
      path: `${beforeAttack}&rewind=true`,
      width: 390,
    });
    await other.getByText("The rewind will make 1 change").waitFor();
    await expect
      .poll(() => other.getByRole("option").allTextContents())
      .toEqual(["You · Web app or command line (1 change)"]);
    expect(await axeFindings(other)).toEqual([]);
    const share = { entryId: story.folderId, granteeNames: [collaborator.email], role: roles.viewer };
    await (await signIn(shown.cluster.origin, seedAccount)).share.setShares({ requestId: randomUUID(), ...share });
    await other.goto(beforeAttack);
    await other.getByText("Only editors can see the chart of changes.").waitFor();
    await rowOf(other, photo).getByRole("img", { name: "Content unavailable" }).waitFor();
    await expect.poll(() => button("Rewind to this time…", other).count()).toBe(0);
    expect(await axeFindings(other)).toEqual([]);
    // Without a time in the URL, the page first asks for the chart's range, which a viewer is refused.
    await other.goto(`/history/${story.folderId}`);
    await rowOf(other, `${photo}.locked`).waitFor();
    await leave();
  });

  test("a URL cannot open the comments of a past file, and a malformed id is not found", async () => {
    const entryId = (await shown.find("/Studio/Read me.md"))?.entryId;
    await goWithin(page, `${beforeAttack}&preview=${entryId}&comment=0`);
    await dialog("Read me.md").getByRole("img", { name: "The lake" }).waitFor();
    await expect.poll(() => button("Close comments").count()).toBe(0);
    for (const path of ["/history/abc", "/f/abc"]) {
      await page.goto(path);
      await page.getByText("This page does not exist").waitFor();
    }
  });

  test("rewinding one device keeps the colleague's work, and lists a locked file", async () => {
    await story.dav("LOCK", "Read me.md", lockRequest);
    await goWithin(page, beforeAttack);
    await button("Go to just before these changes (You · Office PC)").press("Enter");
    await button("Rewind to this time…").press("Enter");
    await page.getByRole("radio", { name: "Only one person or device", checked: true }).waitFor();
    await button("Cancel").click();
    await goWithin(page, beforeAttack);
    await button(/^You · Office PC/).press("Enter");
    await button("Rewind to this time…").press("Enter");
    await dialog("Rewind “Studio”").getByText("The rewind will make 123 changes").waitFor();
    await page.reload();
    await page.getByRole("radio", { name: "Only one person or device", checked: true }).waitFor();
    await page.getByText("1 item can’t be put back").waitFor();
    await page.getByText("List of changes").press("Enter");
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await button("Rewind").press("Enter");
    await dialog("The rewind is complete").getByText("It is locked.").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    expect(await Promise.all(["Contracts/Lease.txt", "Invoices/Invoice 7.txt", "Notes.txt"].map(read))).toEqual([
      "The lease runs until 2030.",
      "Invoices/Invoice 7.txt",
      "Written after the attack",
    ]);
  });

  test("the progress survives a reload and an unreachable server", async () => {
    await page.route("**/GetRewind", answerAsRunning);
    await page.reload();
    await dialog("Rewinding…").getByRole("progressbar").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await Promise.all([page.waitForRequest("**/CancelRewind"), button("Cancel the rewind").press("Enter")]);
    await page.route("**/GetRewind", (route) => route.abort());
    await page.getByText("Waiting for the server.").waitFor();
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await untilFocused(button("Close", dialog("The rewind is complete")));
  });

  test("a rewind can be undone from the list of recent rewinds", async () => {
    await page.keyboard.press("Enter");
    await button("Recent rewinds").press("Enter");
    await button("Undo", dialog("Recent rewinds")).press("Enter");
    await dialog("The rewind was undone").waitFor();
    expect(await read("Invoices/Invoice 7.txt.locked")).toBe("encrypted");
    await button("Undo").click();
    await expect.poll(() => read("Contracts/Lease.txt")).toBe("The lease runs until 2030.");
    await button("Open the folder").click();
    await page.waitForURL(/\/f\/\d+$/);
    expect(owner.problems).toEqual([]);
  });

  test("Restore puts back only the selected files", async () => {
    await story.dav("PUT", "Invoices/Invoice 1.txt", "encrypted");
    await story.dav("MOVE", "Invoices/Invoice 1.txt", "Invoice 1.locked");
    await story.dav("DELETE", "Invoices/Invoice 2.txt");
    await story.dav("PUT", "Invoices/Invoice 3.txt", "Later work");
    await goWithin(page, beforeAttack);
    await rowOf(page, "Invoices").dblclick();
    await rowOf(page, "Invoice 1.txt").click();
    await page.keyboard.press("Shift+ArrowDown");
    await button("Restore", page.getByRole("toolbar")).press("Enter");
    await button("Restore", dialog("Restore 2 items?")).press("Enter");
    for (const name of ["Invoice 1.txt", "Invoice 2.txt"])
      await expect
        .poll(() =>
          rowOf(page, name)
            .getByRole("img", { name: / since$/ })
            .count(),
        )
        .toBe(0);
    expect(await Promise.all([1, 2, 3].map((number) => read(`Invoices/Invoice ${number}.txt`)))).toEqual([
      "Invoices/Invoice 1.txt",
      "Invoices/Invoice 2.txt",
      "Later work",
    ]);
  });
});
