import { mkdir, mkdtemp, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@holdfast/base";
import { RewindService } from "@holdfast/proto/rewind/v1/rewind";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { clientOf } from "../../../packages/gateway/src/testing/connect-clients.ts";
import { dropPaths, mustSkipBrowser, type Visitor } from "../src/browser.ts";
import { startClusterPage, type ClusterPage } from "../src/cluster-page.ts";

const names = Array.from({ length: 8 }, (_, number) => `${number}.txt`);
const putFiles = /PutFiles$/;

describe.skipIf(mustSkipBrowser("grouped uploads"))("small files that the web app sends together", () => {
  let shown: ClusterPage;
  let visitor: Visitor;
  let folder: string;

  beforeAll(async () => {
    shown = await startClusterPage();
    folder = await mkdtemp(join(tmpdir(), "holdfast-groups-"));
  });
  afterAll(async () => {
    await shown.stop();
    await rm(folder, { recursive: true });
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.leave();
  });

  const token = () => shown.cluster.bearer.Authorization.slice("Bearer ".length);

  /** Writes a folder of files that contain their own names, and returns its path. */
  async function writeFolder(name: string): Promise<string> {
    await mkdir(join(folder, name));
    for (const file of names) {
      await writeFile(join(folder, name, file), file);
      await utimes(join(folder, name, file), 1_600_000_000, 1_600_000_000);
    }
    return join(folder, name);
  }

  /** Opens an upload link to a new folder, with a password and a visitor's name. */
  async function visitLink(name: string, uploadBytesMax = 0n): Promise<Page> {
    const links = clientOf(shown.cluster, LinkService, token());
    const settings = { isUploadOnly: true, password: "secret", visitorsMax: 1, uploadBytesMax };
    const { link } = await links.createLink({ entryId: await shown.makeFolder(name), ...settings });
    visitor = await shown.visit();
    const { page } = visitor;
    await page.goto(new URL(must(link, "it is created").address).pathname);
    await page.getByLabel("Password", { exact: true }).fill("secret");
    await page.keyboard.press("Enter");
    await page.getByLabel("Your name").fill("Jonna");
    return page;
  }

  async function chooseFiles(page: Page, source: string): Promise<void> {
    const choosing = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: "Choose files" }).click();
    await (await choosing).setFiles(names.map((name) => join(source, name)));
  }

  test("each file has its own result, although another one is unreadable or has a conflict", async () => {
    const parent = String(await shown.makeFolder("Mixed"));
    await shown.cluster.put("1.txt", Buffer.from("older"), { parent });
    const source = await writeFolder("Mixed");
    visitor = await shown.enter();
    const { page } = visitor;
    const uploads: string[] = [];
    page.on("request", (request) => uploads.push(...(/PutFiles$|files\?/.exec(request.url()) ?? [])));
    await page.route(/CreateFolder$/, (route) => rm(join(source, "0.txt")).then(() => route.continue()));
    await dropPaths(page, [source]);
    await page.getByText("6 files uploaded · 2 files need attention").waitFor();
    await page.getByText("The file was changed or deleted after you chose it").waitFor();
    expect(uploads).toEqual(["PutFiles"]);
    await page.getByRole("button", { name: "Replace", exact: true }).click();
    await page.getByRole("button", { name: "Upload 1 file" }).click();
    await page.getByText("7 files uploaded").waitFor();
    for (const name of names.slice(1)) {
      expect(String(await shown.read(`/Mixed/${name}`))).toBe(name);
      expect((await shown.find(`/Mixed/${name}`))?.modifiedAtMs).toBe(1_600_000_000_000n);
    }
  });

  test("a dropped folder is one action, which is undone without the previous drop", async () => {
    visitor = await shown.enter({ path: `/f/${await shown.makeFolder("Undo")}` });
    for (const name of ["Kept", "Undone"]) {
      await dropPaths(visitor.page, [await writeFolder(name)]);
      await visitor.page.locator(`[data-name=${name}][data-status=done]`).waitFor();
    }
    expect(await shown.names("/Undo")).toEqual(["Kept", "Undone"]);
    const { action } = await clientOf(shown.cluster, ActivityService, token()).getLastAction({});
    await clientOf(shown.cluster, RewindService, token()).startRewind({ terms: action?.undoTerms });
    await expect.poll(() => shown.names("/Undo")).toEqual(["Kept"]);
    expect(await shown.names("/Undo/Kept")).toEqual(names);
  });

  test("all files arrive through a proxy that refuses every group", async () => {
    visitor = await shown.enter({ path: `/f/${await shown.makeFolder("Proxy")}` });
    await visitor.page.route(putFiles, (route) => route.fulfill({ status: 413 }));
    await dropPaths(visitor.page, [await writeFolder("Refused")]);
    await visitor.page.getByText("8 files uploaded").waitFor();
    expect(await shown.names("/Proxy/Refused")).toEqual(names);
  });

  test("a link accepts the files that fit its limit, and a lost answer creates no duplicates", async () => {
    const page = await visitLink("Limited", 30n);
    await page.route(putFiles, (route) => route.fetch().then(() => route.abort()));
    await Promise.all([page.waitForRequest(putFiles), chooseFiles(page, await writeFolder("Limited"))]);
    await page.getByText("6 files uploaded · 2 files need attention").waitFor();
    expect(await shown.names("/Limited")).toHaveLength(6);
  });

  test("a visitor who reloads before the answer and chooses the files again creates no duplicates", async () => {
    const page = await visitLink("Reloaded");
    const source = await writeFolder("Reloaded");
    await page.route(putFiles, (route) => route.fetch(), { times: 1 });
    await chooseFiles(page, source);
    await expect.poll(() => shown.names("/Reloaded")).toEqual(names);
    page.on("dialog", (dialog) => void dialog.accept());
    await page.reload();
    await chooseFiles(page, source);
    await page.getByText("Thank you").waitFor();
    expect(await shown.names("/Reloaded")).toEqual(names);
  });
});
