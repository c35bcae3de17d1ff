import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { must, recentVersionsMax, roles } from "@holdfast/base";
import { signIn, type EdgeClient } from "@holdfast/tests-harness";
import { unzipSync } from "fflate";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Requester } from "../../packages/gateway/src/fs/requester.ts";
import { quadrants } from "../../packages/previews/src/testing/quadrants.ts";
import { mustSkipBrowser } from "./src/browser.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import {
  focusedPages,
  lossesOf,
  typeAndSave,
  untilStatus,
  variedDocuments,
  wordDocument,
  wordText,
} from "./src/word-documents.ts";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const told = (page: Page, words: string) => page.getByRole("alert").getByText(words).waitFor();

async function downloadedText(page: Page): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download your work")]);
  return wordText(await readFile(await download.path()));
}

/** Makes IndexedDB refuse values that contain a `Blob`, as Safari does in a private tab (WebKit bug 156347). */
function refuseBlobsLikeSafari(): void {
  const put = Reflect.get(IDBObjectStore.prototype, "put");
  IDBObjectStore.prototype.put = function (value: object, key) {
    if (Object.values(value).some((field) => field instanceof Blob)) throw new DOMException("", "UnknownError");
    return put.call(this, value, key);
  };
}

/** Returns the size in a JPEG's frame header, which ignores the EXIF orientation. */
function jpegSizeOf(jpeg: Buffer): string {
  const at = jpeg.indexOf("ffc00011", "hex");
  return `${jpeg.readUInt16BE(at + 7)}x${jpeg.readUInt16BE(at + 5)}`;
}

describe.skipIf(mustSkipBrowser("the Word editor"))("the Word editor", () => {
  let site: ClusterPage;
  let edge: EdgeClient;
  beforeAll(async () => {
    site = await startClusterPage();
    edge = await signIn(site.cluster.origin, seedAccount);
  });
  afterAll(() => site.stop());

  const entryAt = async (path: string) => must(await site.find(path), "the file exists");
  const stored = (path: string) => expect.poll(async () => wordText(await site.read(path)));
  const requester = () => new Requester(site.cluster.masters, site.cluster.caller, site.cluster.scope());

  test("a new document is saved automatically, and its draft survives an outage and a reload", async () => {
    const { page, problems, leave } = await site.enter();
    page.on("dialog", (question) => void question.accept());
    await press(page, "New");
    await page.getByRole("menuitem", { name: "New Word document" }).click();
    await page.getByLabel("File name").fill("Offer 1.2");
    await page.keyboard.press("Enter");
    const path = "/Offer 1.2.docx";
    await focusedPages(page).waitFor();
    await page.keyboard.type("Dear");
    await stored(path).toBe("Dear");
    await untilStatus(page, "Saved");

    await page.evaluate(refuseBlobsLikeSafari);
    await page.route(/\/api\/v1\/files\?/, (route) => route.abort());
    await typeAndSave(page, " Ada");
    await told(page, "cannot be reached");
    await expect.poll(() => downloadedText(page)).toBe("Dear Ada");
    await page.reload();
    await focusedPages(page).getByText("Ada").waitFor();
    await told(page, "cannot be reached");
    await page.unrouteAll();
    await page.keyboard.press("Control+s");
    await stored(path).toBe("Dear Ada");
    await untilStatus(page, "Saved");

    await page.keyboard.type("1");
    await page.keyboard.press("F6");
    await page.getByRole("button", { name: "Close the editor" }).and(page.locator(":focus")).waitFor();
    await page.keyboard.press("Enter");
    await page.locator("iframe").waitFor({ state: "detached" });
    expect(wordText(await site.read(path))).toBe("1Dear Ada");
    await expect.poll(async () => (await entryAt(path)).locks).toEqual([]);

    const { entryId } = await entryAt(path);
    for (let count = 0; count < recentVersionsMax + 2; count++)
      await edge.put(path.slice(1), Buffer.of(count), { conflict: "replace" });
    // A file's first version has the id of the file.
    await edge.drive.restoreVersion({ requestId: randomUUID(), entryId, versionId: entryId });
    const { lines } = await requester().query("listActivity", { entryId, limit: 50 });
    // The creation, all the saves together, and the restore.
    expect(lines).toHaveLength(3);
    expect(problems).toEqual([]);
    await leave();
  });

  test("a slow start shows progress, and pasting and replacing text keep the tracked changes and comments", async () => {
    const deletion = '<w:p><w:del w:id="2" w:author="Ben"><w:r><w:delText>Old</w:delText></w:r></w:del></w:p>';
    const [commented, parts] = variedDocuments["comment"] ?? [];
    const original = wordDocument(deletion + commented, parts);
    await edge.put("Paste.docx", original);
    const { page, leave } = await site.enter({ path: `/?preview=${(await entryAt("/Paste.docx")).entryId}` });
    const lock = Promise.withResolvers<void>();
    await page.route(/LockFile$/, (route) => lock.promise.then(() => route.continue()));
    const note = page.getByText("This document has tracked changes and 1 comment.");
    await note.waitFor();
    await press(page, "Edit");
    await page.getByRole("progressbar", { name: "Loading…" }).waitFor();
    lock.resolve();
    await focusedPages(page).waitFor();
    await page.keyboard.type("()");
    await page.keyboard.press("ArrowLeft");
    await focusedPages(page).evaluate((pages) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/html", "<p>one</p><p><b>two</b></p>");
      pages.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    });
    await typeAndSave(page, "!");
    await stored("/Paste.docx").toMatch(/\(one\s*two\s*!\)/);

    const frame = page.frameLocator("iframe");
    await page.keyboard.press("Control+h");
    await frame.getByRole("searchbox", { name: "Search document" }).fill("two");
    await frame.getByLabel("Replace with").fill("three");
    await frame.getByRole("button", { name: "Replace all" }).click();
    await untilStatus(page, "Saving…");
    await page.keyboard.press("Control+s");
    await stored("/Paste.docx").toContain("(onethree!)");
    expect(lossesOf(original, must(await site.read("/Paste.docx"), "the file exists"), "(onethree!)")).toEqual([]);
    await note.waitFor();
    await press(page, "Show");
    await page.getByRole("listitem").getByText("Ada").waitFor();
    await page.frameLocator("iframe:not([inert])").getByText("Old").waitFor();
    await leave();
  });

  test("photos from a phone can be pasted and inserted one after the other, and are stored upright", async () => {
    await edge.put("Report.docx", wordDocument(""));
    const { page, leave } = await site.enter({ path: `/?preview=${(await entryAt("/Report.docx")).entryId}` });
    await press(page, "Edit");
    await focusedPages(page).waitFor();
    const photo = (width: number) => quadrants(width, 20).withMetadata({ orientation: 6 }).jpeg().toBuffer();
    const storedSizes = async () => {
      await page.keyboard.press("Control+s");
      const parts = Object.entries(unzipSync(must(await site.read("/Report.docx"), "the file exists")));
      return parts.flatMap(([path, bytes]) => (/\.jpe?g$/.test(path) ? jpegSizeOf(Buffer.from(bytes)) : [])).sort();
    };
    await focusedPages(page).evaluate(
      (pages, bytes) => {
        const clipboardData = new DataTransfer();
        clipboardData.items.add(new File([Uint8Array.from(bytes)], "a.jpg", { type: "image/jpeg" }));
        pages.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
      },
      [...(await photo(30))],
    );
    await focusedPages(page).locator("img").waitFor();
    const frame = page.frameLocator("iframe");
    await frame.getByText("Insert", { exact: true }).click();
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), frame.getByText("Image").click()]);
    await chooser.setFiles({ name: "b.jpg", mimeType: "image/jpeg", buffer: await photo(40) });
    await focusedPages(page).locator("img").nth(1).waitFor();
    await expect.poll(storedSizes).toEqual(["20x30", "20x40"]);
    await leave();
  });

  test("a colleague is warned, holds the lock, and loses nothing to a conflict, a full quota or a lost share", async () => {
    await edge.put("Terms.docx", wordDocument("", { settings: "<w:trackRevisions/>" }));
    const { entryId, ownerId: userId } = await entryAt("/Terms.docx");
    await requester().execute("setShares", { entryId, granteeNames: [collaborator.email], role: roles.editor });
    const { page, problems } = await site.enter({ account: collaborator, path: `/shared?preview=${entryId}` });
    await press(page, "Edit");
    await page.getByText("does not track your changes").waitFor();
    const owner = await site.enter({ path: `/?preview=${entryId}` });
    await owner.page.getByRole("dialog").getByText("Being edited by").waitFor();
    await press(owner.page, "Edit");
    await owner.page.getByRole("dialog", { name: "can’t be edited" }).getByText("is being edited by").waitFor();
    await owner.leave();
    await press(page, "Edit anyway");

    await requester().execute("breakLocks", { entryId });
    expect((await edge.put("Terms.docx", wordDocument(), { conflict: "replace" })).status).toBe(201);
    await typeAndSave(page, "A");
    await told(page, `${seedAccount.email} has saved`);
    await edge.admin.changeUser({ userId, quotaBytes: 1n });
    await press(page, "Overwrite");
    await told(page, "There is not enough space");
    await stored("/Terms.docx").toBe("Original");
    await edge.admin.changeUser({ userId, quotaBytes: 0n });
    await page.keyboard.press("Control+s");
    await stored("/Terms.docx").toBe("AOriginal");
    await untilStatus(page, "Saved");

    await requester().execute("removeShare", { entryId, granteeName: collaborator.email });
    await typeAndSave(page, "B");
    await told(page, "no longer have access");
    expect(await downloadedText(page)).toBe("ABOriginal");
    await press(page, "Close the editor");
    await press(page, "Keep editing");
    await press(page, "Save as a copy");
    await page.getByText("Saved as Terms.docx in My files").waitFor();
    await untilStatus(page, "Saved");
    expect(problems).toEqual([]);
  });
});
