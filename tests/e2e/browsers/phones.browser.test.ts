/** Tests the features for phones in Chromium with a touch screen. The share sheet and the wake lock are imitated. */
import { randomBytes } from "node:crypto";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { must } from "@holdfast/base";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { clientOf } from "../../../packages/gateway/src/testing/connect-clients.ts";
import { launchBrowser, launchProfile, mustSkipBrowser, rowOf, signIn, signInByCookie } from "../src/browser.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "../src/cluster-page.ts";

const partSizeBytes = 2 ** 18;
const phone = { width: 390, height: 844, isTouch: true };
const uploadRequests = /\/api\/v1\/(files\?|uploads\/)/;

/** What the imitated parts of the browser have seen. */
interface Observed {
  lockCount: number;
  isTapRecent: boolean;
  shared: { name: string; type: string; text: string }[];
}

declare const observed: Observed;

/** Imitates Safari's wake lock, whose first request needs a click, and Chromium's share sheet, which refuses programs. */
function imitatePhone(): void {
  const state: Observed = { lockCount: 0, isTapRecent: true, shared: [] };
  const refuse = () => Promise.reject(new DOMException("Permission denied", "NotAllowedError"));
  let isPermitted = false;
  const request = async () => {
    isPermitted ||= window.event?.type === "click";
    if (!isPermitted) return refuse();
    state.lockCount += 1;
    return { release: () => (state.lockCount -= 1) };
  };
  const share = async ({ files }: { files: File[] }) => {
    if (!state.isTapRecent || files.some(({ name }) => name.endsWith(".exe"))) return refuse();
    for (const file of files) state.shared.push({ name: file.name, type: file.type, text: await file.text() });
  };
  Object.assign(window, { observed: state });
  Object.defineProperties(navigator, {
    wakeLock: { value: { request } },
    userActivation: { get: () => ({ isActive: state.isTapRecent }) },
    canShare: { value: () => true },
    share: { value: share },
  });
}

/** Returns the names of the files whose content is stored in the browser. */
function copiesIn(page: Page): Promise<string[]> {
  return page.evaluate(async () => {
    const name = "holdfast-upload-copies";
    if (!(await indexedDB.databases()).some((database) => database.name === name)) return [];
    const resultOf = <Result>(request: IDBRequest<Result>) =>
      new Promise<Result>((resolve) => request.addEventListener("success", () => resolve(request.result)));
    const database = await resultOf(indexedDB.open(name));
    const records = await resultOf(database.transaction("files").objectStore("files").getAll());
    database.close();
    return records.filter((record) => "content" in record).map((record) => String(record.name));
  });
}

describe.skipIf(mustSkipBrowser("phones"))("the web app on a phone", () => {
  let shown: ClusterPage;
  let folder: string;
  beforeAll(async () => {
    const browser = await launchBrowser({ localNames: ["drive.lan"] });
    shown = await startClusterPage({ browser, gateway: { partSizeBytes } });
    folder = await mkdtemp(join(tmpdir(), "holdfast-phone-"));
  });
  afterAll(async () => {
    await shown.stop();
    await shown.browser.close();
    await rm(folder, { recursive: true });
  });

  /** Opens a phone's browser, in which `prepare` runs before every page. */
  async function openPhone(prepare: () => void = () => undefined, url = shown.cluster.origin) {
    const visitor = await shown.visit({ ...phone, url });
    onTestFinished(async () => {
      await visitor.context.close();
      expect(visitor.problems).toEqual([]);
    });
    visitor.page.on("dialog", (dialog) => void dialog.accept());
    await visitor.context.addInitScript(prepare);
    return visitor;
  }

  /** Signs in on a phone, and opens a new folder. */
  async function enterFolder(name: string, prepare?: () => void) {
    const visitor = await openPhone(prepare);
    await signInByCookie(visitor, seedAccount);
    const folderId = await shown.makeFolder(name);
    await visitor.page.goto(`/f/${folderId}`);
    return { page: visitor.page, folderId };
  }

  /** Writes files, and chooses them in the chooser that `item` opens. Returns the folder that contains them. */
  async function choose(page: Page, files: Record<string, string | Buffer>, item = "Upload files"): Promise<string> {
    const source = join(await mkdtemp(join(folder, "picked-")), "Album");
    for (const [name, content] of Object.entries(files)) {
      await mkdir(dirname(join(source, name)), { recursive: true });
      await writeFile(join(source, name), content);
    }
    const choosing = page.waitForEvent("filechooser");
    if (item === "Choose files") await page.getByRole("button", { name: item }).tap();
    else {
      await page.getByRole("button", { name: "New", exact: true }).first().tap();
      await page.getByRole("menuitem", { name: item }).tap();
    }
    const paths = Object.keys(files).map((name) => join(source, name));
    await (await choosing).setFiles(item === "Upload folder" ? source : paths);
    return source;
  }

  async function restart(page: Page): Promise<void> {
    const url = page.url();
    await page.goto("/healthz");
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await page.goto(url);
  }

  test("an upload continues at the next start although its files are gone, and the copies are then deleted", async () => {
    const folderId = await shown.makeFolder("Continued");
    const start = async () => {
      const context = await launchProfile(join(folder, "profile"), { ...phone, url: shown.cluster.origin });
      onTestFinished(() => context.close());
      if ((await context.cookies()).length === 0) await signInByCookie({ context }, seedAccount);
      const opened = await context.newPage();
      await opened.goto(`/f/${folderId}`);
      return opened;
    };
    let page = await start();
    const video = randomBytes(2 * partSizeBytes + 1);
    await page.route(/\/parts\/2$|name=late/, () => undefined);
    const stored = Promise.all([0, 1].map((part) => page.waitForResponse(new RegExp(`/parts/${part}$`))));
    const source = await choose(page, { "early.txt": "early", "late.txt": "late", "video.mov": video });
    await stored;
    await rowOf(page, "early.txt").waitFor();
    await expect.poll(() => copiesIn(page)).toEqual(["late.txt", "video.mov"]);
    await page.context().close();
    await rm(source, { recursive: true });
    const commandCount = shown.cluster.commands.length;
    page = await start();
    await page.getByText("2 files uploaded").waitFor();
    expect((await shown.read("/Continued/video.mov"))?.equals(video)).toBe(true);
    expect(String(await shown.read("/Continued/late.txt"))).toBe("late");
    expect(shown.cluster.commands.slice(commandCount).filter((name) => name === "storeUploadPart")).toHaveLength(1);
    await expect.poll(() => copiesIn(page)).toEqual([]);
  });

  test("files that did not fit into the browser's storage are reported after the others have arrived", async () => {
    const { page } = await enterFolder("Partly", () => {
      navigator.storage.estimate = () => Promise.resolve({ quota: 1100, usage: 1000 });
    });
    await page.route(uploadRequests, () => undefined);
    await choose(page, { "large.txt": "x".repeat(51), "inner/small.txt": "small" }, "Upload folder");
    await expect.poll(() => copiesIn(page)).toEqual(["small.txt"]);
    await restart(page);
    await page.getByText("The upload of Album stopped at 1 of 2 files").waitFor();
    await page.getByRole("button", { name: "Choose the folder" }).waitFor();
    expect(String(await shown.read("/Partly/Album/inner/small.txt"))).toBe("small");
  });

  // Safari refuses to store files in a private window, and reports that in the same way.
  test("if the browser refuses to store the files, the user is asked to choose them again", async () => {
    const { page } = await enterFolder("Refused", () => {
      IDBObjectStore.prototype.put = function (this: IDBObjectStore, value: object, key) {
        const request = this.add(value, key);
        request.addEventListener("error", () => (document.title = "refused"));
        return request;
      };
    });
    await page.route(uploadRequests, () => undefined);
    await choose(page, { "photo.jpg": "photo" });
    await expect.poll(() => page.title()).toBe("refused");
    await restart(page);
    await page.getByRole("button", { name: "Choose the file" }).waitFor();
  });

  test("cancelling, signing out and another user's sign-in delete the copies", async () => {
    const { page } = await enterFolder("Private");
    await page.route(uploadRequests, () => undefined);
    await choose(page, { "cancelled.txt": "a", "secret.txt": "b" });
    await expect.poll(() => copiesIn(page)).toEqual(["cancelled.txt", "secret.txt"]);
    await page.getByRole("button", { name: "Cancel cancelled.txt" }).tap();
    await expect.poll(() => copiesIn(page)).toEqual(["secret.txt"]);

    await page.context().clearCookies();
    await signIn(page, collaborator);
    await expect.poll(() => copiesIn(page)).toEqual([]);

    await choose(page, { "own.txt": "c" });
    await expect.poll(() => copiesIn(page)).toEqual(["own.txt"]);
    await page.getByRole("button", { name: /^Account/ }).tap();
    await page.getByRole("menuitem", { name: "Sign out" }).tap();
    await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).tap();
    await expect.poll(() => copiesIn(page)).toEqual([]);
  });

  const links = () => clientOf(shown.cluster, LinkService, shown.cluster.bearer.Authorization.slice("Bearer ".length));

  async function createUploadLink(entryId: bigint) {
    const { address, linkId } = must((await links().createLink({ entryId, isUploadOnly: true })).link, "it is created");
    return { path: new URL(address).pathname, linkId };
  }

  test("a visitor's upload continues over plain HTTP, and a file whose answer was lost is not stored twice", async () => {
    const { path } = await createUploadLink(await shown.makeFolder("Inbox"));
    const { page } = await openPhone(undefined, shown.cluster.origin.replace("127.0.0.1", "drive.lan"));
    await page.goto(path);
    await page.route(/name=wedding/, () => undefined);
    // The browser receives the answer for the other file, but the page does not. Chromium calls a request's listeners
    // in the order in which they were added, even if they capture, so this one has to be the first.
    await page.evaluate(() => {
      window.XMLHttpRequest = class extends XMLHttpRequest {
        constructor() {
          super();
          this.addEventListener("loadend", (event) => {
            event.stopImmediatePropagation();
            document.title = "answer lost";
          });
        }
      };
    });
    await choose(page, { "cake.jpg": "sweet", "wedding.jpg": "photo" }, "Choose files");
    await expect.poll(() => page.title()).toBe("answer lost");
    expect(await shown.names("/Inbox")).toEqual(["cake.jpg"]);
    await expect.poll(() => copiesIn(page)).toEqual(["cake.jpg", "wedding.jpg"]);
    await restart(page);
    await page.getByText("Thank you").waitFor();
    expect(await shown.names("/Inbox")).toEqual(["cake.jpg", "wedding.jpg"]);
  });

  test("a visitor's copies belong to one link, and are deleted when it is revoked", async () => {
    const entryId = await shown.makeFolder("Revoked");
    const [first, second] = [await createUploadLink(entryId), await createUploadLink(entryId)];
    const { page } = await openPhone();
    await page.goto(first.path);
    await page.route(/name=passport/, () => undefined);
    await choose(page, { "passport.jpg": "secret" }, "Choose files");
    await expect.poll(() => copiesIn(page)).toEqual(["passport.jpg"]);
    await page.goto(second.path);
    await choose(page, { "other.jpg": "photo" }, "Choose files");
    await page.getByText("1 file (5 B) was uploaded").waitFor();
    await links().removeLink({ linkId: first.linkId });
    await page.goto(first.path);
    await expect.poll(() => copiesIn(page)).toEqual([]);
  });

  test("an interrupted replacement asks again if the file has changed since the user agreed to it", async () => {
    const { page, folderId } = await enterFolder("Replaced");
    const save = (text: string) =>
      shown.cluster.put("plan.bin", Buffer.from(text), { parent: String(folderId), conflict: "replace" });
    await save("first");
    await page.route(/parts\/2$/, () => undefined);
    await choose(page, { "plan.bin": randomBytes(3 * partSizeBytes) });
    const partStored = page.waitForResponse(/parts\/0$/);
    await page.getByRole("button", { name: "Replace", exact: true }).tap();
    await page.getByRole("button", { name: "Upload 1 file" }).tap();
    await partStored;
    await save("newer work");
    await restart(page);
    await page.getByRole("button", { name: "Replace", exact: true }).waitFor();
    expect(String(await shown.read("/Replaced/plan.bin"))).toBe("newer work");
  });

  test("a visitor is told about the files that had arrived before an interruption", async () => {
    const { path } = await createUploadLink(await shown.makeFolder("Counted"));
    const { page } = await openPhone();
    await page.goto(path);
    await page.route(/name=b\.jpg/, () => undefined);
    await choose(page, { "a.jpg": "one", "b.jpg": "two" }, "Choose files");
    await page.locator("[data-status=done]").waitFor();
    await expect.poll(() => copiesIn(page)).toEqual(["b.jpg"]);
    await restart(page);
    await page.getByText("1 file was uploaded before the interruption.").waitFor();
  });

  test("a paused upload is still paused at the next start", async () => {
    const { page } = await enterFolder("Paused");
    await page.route(uploadRequests, () => undefined);
    await choose(page, { "video.mp4": randomBytes(3 * partSizeBytes) });
    await page
      .getByRole("button", { name: /^Pause/ })
      .first()
      .tap();
    await expect.poll(() => copiesIn(page)).toEqual(["video.mp4"]);
    await restart(page);
    await page
      .getByRole("button", { name: /^Resume/ })
      .first()
      .tap();
    await expect.poll(() => shown.names("/Paused")).toEqual(["video.mp4"]);
  });

  test("the first tap on a new folder opens it", async () => {
    const { page, folderId } = await enterFolder("Tapped");
    await page.getByRole("button", { name: "New", exact: true }).first().tap();
    await page.getByRole("menuitem", { name: "New folder" }).tap();
    await page.getByRole("dialog").getByRole("textbox").fill("Trip");
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await rowOf(page, "Trip").tap();
    await page.waitForURL((url) => url.pathname !== `/f/${folderId}`);
  });

  test("the screen stays on during an upload, also after the page was hidden", async () => {
    const { page } = await enterFolder("Awake", imitatePhone);
    const lockCount = () => page.evaluate(() => observed.lockCount);
    const setHidden = (value: boolean) =>
      page.evaluate((isHidden) => {
        Object.defineProperty(document, "hidden", { value: isHidden, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
      }, value);
    const release = Promise.withResolvers<void>();
    await page.route(uploadRequests, (route) => release.promise.then(() => route.continue()));
    await choose(page, { "slow.txt": "slow" });
    await expect.poll(lockCount).toBe(1);
    await setHidden(true);
    await expect.poll(lockCount).toBe(0);
    await setHidden(false);
    await expect.poll(lockCount).toBe(1);
    release.resolve();
    await page.getByText("1 file uploaded").waitFor();
    await expect.poll(lockCount).toBe(0);
  });

  async function runAction(page: Page, name: string, action: string): Promise<void> {
    await rowOf(page, name).locator("[data-part=more]").tap();
    await page.getByRole("menuitem", { name: action }).tap();
  }

  test("a copy is sent to another app, after a second tap if necessary, or else downloaded", async () => {
    const { page } = await enterFolder("Sent", imitatePhone);
    await choose(page, { "Grüße filename*=UTF-8''a; 100%.txt": "Hello", "setup.exe": "MZ" });
    await page.getByText("2 files uploaded").waitFor();
    const copy = { name: "Grüße filename*=UTF-8''a; 100%.txt", type: "text/plain", text: "Hello" };
    const shared = () => page.evaluate(() => observed.shared);
    await runAction(page, copy.name, "Send a copy");
    await expect.poll(shared).toEqual([copy]);

    await page.evaluate(() => (observed.isTapRecent = false));
    await runAction(page, copy.name, "Send a copy");
    await page.getByText("The file is ready").waitFor();
    await page.evaluate(() => (observed.isTapRecent = true));
    await page.getByRole("button", { name: "Save or send" }).tap();
    await expect.poll(shared).toEqual([copy, copy]);

    await runAction(page, "setup.exe", "Send a copy");
    const downloading = page.waitForEvent("download");
    await page.getByRole("alert").getByRole("button", { name: "Download" }).tap();
    expect((await downloading).suggestedFilename()).toBe("setup.exe");
  });

  test("on an iPhone's home screen, Download opens the share sheet, or advises Safari for a large file", async () => {
    const { page, folderId } = await enterFolder("Installed", imitatePhone);
    await shown.makeFolder("Trip", folderId);
    await page.evaluate(() => Object.assign(navigator, { standalone: true }));
    await runAction(page, "Trip", "Download");
    await expect.poll(() => page.evaluate(() => observed.shared)).toMatchObject([{ name: "Trip.zip" }]);
    await page.route(/\/archives\/./, (route) => route.fulfill({ headers: { "Content-Length": "200000001" } }));
    await runAction(page, "Trip", "Download");
    await page.getByText("Open Holdfast in Safari to download the file").waitFor();
  });
});
