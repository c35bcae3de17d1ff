/** Follows one encrypted folder through its life, in a browser with the service worker. The tests depend on their order. */
import { randomBytes } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@holdfast/base";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dropFiles, launchProfile, mustSkipBrowser, rowOf, signInByCookie } from "../src/browser.ts";
import { seedAccount, startClusterPage, type ClusterPage } from "../src/cluster-page.ts";
import { makeLink } from "../src/links.ts";

/** Every name, file and password in the folder contains this word. */
const marker = "zebrafish";
const password = `${marker} password`;
const longName = `${marker} ${"x".repeat(200)}.bin`;
const large = Buffer.concat([Buffer.from(marker), randomBytes(9_000_000)]);

describe.skipIf(mustSkipBrowser("encrypted folders"))("an encrypted folder", { timeout: 120_000 }, () => {
  let shown: ClusterPage;
  let profile: string;
  let context: BrowserContext;
  let page: Page;
  /** Everything that reaches the server, and the errors of the page. */
  const [received, problems] = [[] as Buffer[], [] as string[]];

  const button = (name: string) => page.getByRole("button", { name, exact: true });
  async function choose(name: string, action: string): Promise<void> {
    await rowOf(page, name).click({ button: "right" });
    await page.getByRole("menuitem", { name: action }).first().click();
  }
  async function unlock(label: string, secret: string): Promise<void> {
    await page.getByLabel(label, { exact: true }).fill(secret);
    await button("Unlock folder").click();
  }
  /** Drops a file on the locked folder, which must refuse it. */
  async function dropOnSafe(): Promise<void> {
    const transfer = await page.evaluateHandle((text) => {
      const data = new DataTransfer();
      data.items.add(new File([text], text));
      return data;
    }, marker);
    await rowOf(page, "Safe").dispatchEvent("drop", { dataTransfer: transfer });
    await page.getByText("The destination is an encrypted folder.").waitFor();
  }
  const download = async (name: string) =>
    (await Promise.all([page.waitForEvent("download"), choose(name, "Download")]))[0];

  beforeAll(async () => {
    shown = await startClusterPage();
    subscribe("http.server.request.start", record);
    profile = await mkdtemp(join(tmpdir(), "holdfast-profile-"));
    context = await launchProfile(profile, { url: shown.cluster.origin, hasServiceWorker: true, isOptimised: true });
    page = must(context.pages()[0], "a new browser has a tab");
    page.on("pageerror", ({ message }) => problems.push(message));
    await signInByCookie({ context }, seedAccount);
    await page.goto("/");
  });
  afterAll(async () => {
    unsubscribe("http.server.request.start", record);
    await context.close();
    await shown.stop();
    await rm(profile, { recursive: true, force: true });
  });

  /** The browser does not report all bodies, so they are copied as the gateway receives them. */
  function record(message: unknown): void {
    const { request } = message as { readonly request: IncomingMessage };
    received.push(Buffer.from(`${request.url} ${request.rawHeaders.join()}`));
    const push = request.push.bind(request);
    request.push = (chunk: Buffer | null) => {
      received.push(Buffer.from(chunk ?? ""));
      return push(chunk);
    };
  }

  let recoveryCode: string;

  test("files are uploaded, viewed, renamed, moved, deleted and restored", async () => {
    await button("New").first().click();
    await page.getByRole("menuitem", { name: "New encrypted folder" }).click();
    await page.getByLabel("Folder name").fill("Safe");
    await page.getByLabel("Folder password").fill(password);
    await page.getByLabel("Repeat the password").fill(password);
    await button("Create folder").click();
    recoveryCode = await page.getByTestId("secret").innerText();
    // Only the button may close this dialog.
    await page.keyboard.press("Escape");
    await button("I have saved the code").click();
    await rowOf(page, "Safe").dblclick();
    await button("New folder").click();
    await page.getByLabel("Folder name").fill(`${marker} folder`);
    await button("Create folder").click();
    await rowOf(page, `${marker} folder`).waitFor();
    await dropFiles(page, [{ name: `${marker}.md`, text: `A ${marker} ![picture](${marker}.png)` }]);
    await rowOf(page, `${marker}.md`).dblclick();
    await page.getByText("Image not found").waitFor();
    await button("Back to the list").click();
    await choose(`${marker}.md`, "Rename");
    await page.getByRole("textbox", { name: /^New name/ }).fill(`${marker} notes.md`);
    await page.keyboard.press("Enter");
    await rowOf(page, `${marker} notes.md`)
      .getByRole("link")
      .dragTo(rowOf(page, `${marker} folder`));
    await rowOf(page, `${marker} notes.md`).waitFor({ state: "detached" });
    await choose(`${marker} folder`, "Move to trash");
    await page.getByText(`Moved ${marker} folder to the trash`).waitFor();
    await page.keyboard.press("Control+z");
    await rowOf(page, `${marker} folder`).dblclick();
    await rowOf(page, `${marker} notes.md`).waitFor();
    await expect.poll(() => page.title()).not.toContain(marker);
  });

  test("an image that can contain scripts is not given the app's origin", async () => {
    const text = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><rect width="9" height="9"/></svg>';
    await dropFiles(page, [{ name: `${marker}.svg`, text }]);
    await rowOf(page, `${marker}.svg`).dblclick();
    await expect.poll(() => page.getByRole("img", { name: `${marker}.svg` }).getAttribute("src")).toMatch(/^data:/);
    await button("Back to the list").click();
  });

  test("a large file with a long name is uploaded in parts, and the worker decrypts it", async () => {
    await button("New").first().click();
    const [chooser] = await Promise.all([
      page.waitForEvent("filechooser"),
      page.getByRole("menuitem", { name: "Upload files" }).click(),
    ]);
    await chooser.setFiles({ name: longName, mimeType: "application/octet-stream", buffer: large });
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null, undefined, { timeout: 100_000 });
    const saved = await download(longName);
    expect(saved.url()).toContain("/stored/decrypted/");
    expect((await readFile(await saved.path())).equals(large)).toBe(true);
  });

  test("a reload locks the folder, which then refuses files, and the recovery code unlocks it", async () => {
    await page.reload();
    await unlock("Folder password", `${marker} is wrong`);
    await page.getByText("The password is incorrect.").waitFor();
    await page.goto("/");
    await dropOnSafe();
    await rowOf(page, "Safe").dblclick();
    await button("Use the recovery code").click();
    await unlock("Recovery code", recoveryCode);
    await rowOf(page, `${marker} folder`).waitFor();
    await button("Lock folder").click();
    await page.getByText("This folder is encrypted").waitFor();
    expect(await page.content()).not.toContain(marker);
  });

  test("a visitor unlocks it behind a link, and the download of a damaged file fails", async () => {
    await page.getByRole("treeitem", { name: "My files" }).click();
    await page.goto((await makeLink(page, "Safe")).href);
    const paths = ["/Safe/d"];
    for (const path of paths) {
      const { name, parentId, kind } = must(await shown.find(path), "it is listed");
      if (kind === EntryKind.FOLDER) paths.push(...(await shown.names(path)).map((child) => `${path}/${child}`));
      if (name !== "contents.c9r") continue;
      const stored = must(await shown.read(path), "it is stored");
      await shown.cluster.put(name, stored.fill(0, 8_500_000, 8_500_100), {
        parent: String(parentId),
        conflict: "replace",
      });
    }
    await unlock("Folder password", password);
    await rowOf(page, `${marker} folder`).dblclick();
    expect(await (await download(longName)).failure()).not.toBeNull();
    await page.getByText("This file is damaged").waitFor();
  });

  test("an undo works while the folder has a link, and other items cannot hide that it is encrypted", async () => {
    await page.goto("/");
    await rowOf(page, "Safe").dblclick();
    await unlock("Folder password", password);
    await choose(`${marker} folder`, "Move to trash");
    await page.getByText(`Moved ${marker} folder to the trash`).waitFor();
    await page.keyboard.press("Control+z");
    await rowOf(page, `${marker} folder`).waitFor();
    await button("Find missing items").click();
    await page.getByText("No missing items were found").waitFor();

    const parent = String(must(await shown.find("/Safe"), "it exists").entryId);
    await Promise.all(
      Array.from({ length: 200 }, (_, number) => shown.cluster.put(`a${number}`, new Uint8Array(), { parent })),
    );
    await page.goto("/");
    await dropOnSafe();
  });

  test("neither the server nor the browser's storage has received a name, a content or the password", async () => {
    const all = Buffer.concat(received);
    expect(all.length).toBeGreaterThan(large.length);
    expect([all.includes(marker), all.includes(recoveryCode)]).toEqual([false, false]);
    expect(JSON.stringify(await context.storageState({ indexedDB: true }))).not.toContain(marker);
    expect(problems).toEqual([]);
  });
});
