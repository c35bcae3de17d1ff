import { createHash, randomBytes } from "node:crypto";
import { mkdir, mkdtemp, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatBytes } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { axeFindings } from "./src/accessibility.ts";
import {
  dropFiles,
  dropPaths,
  goWithin,
  launchBrowser,
  mustSkipBrowser,
  rowOf,
  signIn,
  type Visitor,
} from "./src/browser.ts";
import { collaborator, limitUploads, seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

const sha256 = (bytes: Uint8Array | undefined) =>
  createHash("sha256")
    .update(bytes ?? new Uint8Array())
    .digest("hex");

/** The unit of the sizes and rates in these tests. In a soak run, parts have their usual size of 8 MiB. */
const unitBytes = inject("isSoak") ? 2 ** 20 : 2 ** 15;

describe.skipIf(mustSkipBrowser("uploads"))("uploads in the web app", () => {
  let shown: ClusterPage;
  let visitor: Visitor;
  let folder: string;

  beforeAll(async () => {
    const browser = await launchBrowser({ localNames: ["drive.lan"] });
    shown = await startClusterPage({ browser, gateway: { partSizeBytes: 8 * unitBytes } });
    folder = await mkdtemp(join(tmpdir(), "holdfast-e2e-"));
  });
  afterAll(async () => {
    await shown.stop();
    await shown.browser.close();
    await rm(folder, { recursive: true });
  });
  beforeEach(async () => {
    visitor = await shown.enter();
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.leave();
  });

  /** Enlarges the window so that all rows of the root folder are rendered. This makes every frame slower. */
  const showAllRows = () => visitor.page.setViewportSize({ width: 1280, height: 1800 });
  const stored = (name: string) => shown.read(`/${name}`);
  const uploadCommands = (kind: string) => shown.cluster.commands.filter((name) => name === kind).length;

  async function choose(page: Page, files: string | string[]): Promise<void> {
    const chooser = page.waitForEvent("filechooser");
    await page.getByRole("navigation", { name: "Places" }).getByRole("button", { name: "New" }).click();
    await page.getByRole("menuitem", { name: "Upload files" }).click();
    await (await chooser).setFiles(files);
  }

  test("files chosen by the button or dropped appear in the list, whatever their names", async () => {
    const names = [
      "plain.txt",
      "mit Leerzeichen und Umlaut ä.txt",
      "emoji 🎉.txt",
      'quote\'s "here".txt',
      ".hidden",
      "empty",
    ];
    for (const name of names) await writeFile(join(folder, name), name === "empty" ? "" : `content of ${name}`);
    await choose(
      visitor.page,
      names.map((name) => join(folder, name)),
    );
    await visitor.page.getByText(`${names.length} files uploaded`).waitFor();
    for (const name of names)
      expect((await stored(name.normalize("NFC")))?.length).toBe(
        name === "empty" ? 0 : Buffer.byteLength(`content of ${name}`),
      );

    await dropFiles(visitor.page, [
      { name: "dropped one.txt", text: "1" },
      { name: "dropped two.txt", text: "22" },
    ]);
    await showAllRows();
    for (const name of ["emoji 🎉.txt", "dropped two.txt"]) await rowOf(visitor.page, name).waitFor();
    await expect.poll(async () => (await stored("dropped two.txt"))?.length).toBe(2);
  });

  test("a dropped folder keeps its structure, including empty folders", async () => {
    await mkdir(join(folder, "tree/a/b"), { recursive: true });
    await mkdir(join(folder, "tree/nothing"));
    // Chromium lists a folder in pages of 100.
    for (let number = 0; number < 101; number++)
      await writeFile(join(folder, `tree/a/b/file ${number}.txt`), `${number}`);
    await writeFile(join(folder, "tree/top.txt"), "top");
    await dropPaths(visitor.page, [join(folder, "tree")]);
    await visitor.page.getByText("102 files uploaded").waitFor({ timeout: 60_000 });
    expect(await shown.names("/tree")).toEqual(["a", "nothing", "top.txt"]);
    expect(await shown.names("/tree/a/b")).toHaveLength(101);
    const rows = visitor.page.getByRole("group", { name: "Files being uploaded" }).getByRole("listitem");
    await expect.poll(() => rows.count()).toBe(1);
    await rows.getByRole("button", { name: "Show tree" }).click();
    await rowOf(visitor.page, "top.txt").waitFor();
  });

  test("a large file is uploaded in parts, shows progress, can be paused and resumed, and is stored intact", async () => {
    const bytes = randomBytes(30 * unitBytes + 1);
    await writeFile(join(folder, "large.bin"), bytes);
    const { page } = visitor;
    const endLimit = await limitUploads(page, 2 * unitBytes);
    // One part is held back, so that the upload can't end before it is paused, however late the click comes.
    await page.route(/\/parts\/3\b/, () => undefined);
    await choose(page, join(folder, "large.bin"));
    const row = page.locator("[data-status][data-name='large.bin']");
    const percent = async () => Number(await row.getByRole("progressbar").getAttribute("aria-valuenow"));
    await expect.poll(percent).toBeGreaterThan(5);
    await row.getByRole("button", { name: "Pause large.bin" }).click();
    await row.getByText("Paused").waitFor();
    await endLimit();
    await page.unrouteAll();
    await row.getByRole("button", { name: "Resume large.bin" }).click();
    await page.getByText("1 file uploaded").waitFor({ timeout: 60_000 });
    expect(sha256(await stored("large.bin"))).toBe(sha256(bytes));
  });

  // In CI, upload-queue.test.ts covers retries.
  if (inject("isSoak"))
    test("failed requests are retried automatically", async () => {
      let failCount = 0;
      const fail = { status: 503, json: { kind: "unavailable", message: "No node takes it now. Nothing was stored." } };
      await visitor.page.route(/api\/v1\/files\?/, (route) =>
        ++failCount <= 2 ? route.fulfill(fail) : route.continue(),
      );
      await writeFile(join(folder, "stubborn.txt"), "third time lucky");
      await choose(visitor.page, join(folder, "stubborn.txt"));
      await visitor.page.getByText("Retrying soon").waitFor();
      await visitor.page.getByText("1 file uploaded").waitFor({ timeout: 60_000 });
      expect((await stored("stubborn.txt"))?.toString()).toBe("third time lucky");
    });

  test("the same file chosen again after a reload continues where it stopped, even with a new date", async () => {
    const bytes = randomBytes(38 * unitBytes);
    await writeFile(join(folder, "resumed.bin"), bytes);
    const { page } = visitor;
    // Two parts get through. The others are held back, so that the upload can't end before the reload.
    let passCount = 2;
    await page.route(/\/parts\//, (route) => (passCount-- > 0 ? route.continue() : undefined));
    const partsAtFirst = uploadCommands("storeUploadPart");
    await choose(page, join(folder, "resumed.bin"));
    const partCount = () => uploadCommands("storeUploadPart") - partsAtFirst;
    await expect.poll(partCount).toBe(2);
    // Three parts are sent in parallel, so the request for the fifth part shows that the first two are confirmed.
    await expect.poll(() => passCount).toBe(-3);
    page.on("dialog", (dialog) => void dialog.accept().catch(() => undefined));
    await page.reload();
    passCount = Infinity;
    const [storedSize, size] = [16 * unitBytes, bytes.length].map((count) => formatBytes(count));
    await page.getByText(`The upload of resumed.bin stopped at ${storedSize} of ${size}`).waitFor();
    // An iPhone creates a new file each time a video is picked.
    await utimes(join(folder, "resumed.bin"), 1_600_000_000, 1_600_000_000);
    const chooser = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: "Choose the file" }).click();
    await (await chooser).setFiles(join(folder, "resumed.bin"));
    await page.getByText("1 file uploaded").waitFor({ timeout: 60_000 });
    expect(sha256(await stored("resumed.bin"))).toBe(sha256(bytes));
    expect(partCount()).toBe(5);
  });

  test.each([
    ["the same size", 9],
    ["another size", 10],
  ])("another file with the name of an interrupted upload and %s ends that upload", async (name, units) => {
    const { page } = visitor;
    await writeFile(join(folder, name), randomBytes(9 * unitBytes));
    await page.route(/\/parts\/1$/, () => undefined);
    const firstPart = page.waitForResponse(/\/parts\/0$/);
    await choose(page, join(folder, name));
    await firstPart;
    page.on("dialog", (dialog) => void dialog.accept().catch(() => undefined));
    await page.reload();
    await page.unrouteAll();
    const abortedBefore = uploadCommands("abortUpload");
    const bytes = randomBytes(units * unitBytes);
    await writeFile(join(folder, name), bytes);
    await utimes(join(folder, name), 1_600_000_000, 1_600_000_000);
    await choose(page, join(folder, name));
    await page.getByText("1 file uploaded").waitFor({ timeout: 60_000 });
    expect(sha256(await stored(name))).toBe(sha256(bytes));
    expect((await shown.find(`/${name}`))?.modifiedAtMs).toBe(1_600_000_000_000n);
    await expect.poll(() => uploadCommands("abortUpload")).toBe(abortedBefore + 1);
  });

  const changes = [
    ["before the upload is resumed", "127.0.0.1", true],
    ["during an upload over plain HTTP", "drive.lan", false],
  ] as const;
  // In CI, upload-queue.test.ts covers a change during an upload.
  test.each(inject("isSoak") ? changes : changes.slice(0, 1))(
    "a file that changes %s but keeps its size and date is stored with its new content",
    async (name, host, isReloaded) => {
      if (host !== "127.0.0.1") {
        await visitor.leave();
        visitor = await shown.visit({ url: shown.cluster.origin.replace("127.0.0.1", host) });
        await signIn(visitor.page, seedAccount);
        await expect.poll(() => visitor.page.evaluate(() => isSecureContext)).toBe(false);
      }
      const { page } = visitor;
      const bytes = randomBytes(9 * unitBytes);
      const save = async () => {
        await writeFile(join(folder, name), bytes);
        await utimes(join(folder, name), 1_577_836_800, 1_577_836_800);
      };
      await save();
      const changed = Promise.withResolvers<void>();
      await page.route(/\/parts\/1$/, (route) => changed.promise.then(() => route.continue()).catch(() => undefined));
      const firstPart = page.waitForResponse(/\/parts\/0$/);
      await choose(page, join(folder, name));
      await firstPart;
      bytes.write("changed");
      await save();
      if (isReloaded) {
        page.on("dialog", (dialog) => void dialog.accept().catch(() => undefined));
        await page.reload();
        await rowOf(page, "Design").waitFor();
        await choose(page, join(folder, name));
      }
      changed.resolve();
      await page.getByText("1 file uploaded").waitFor({ timeout: 60_000 });
      expect(sha256(await stored(name))).toBe(sha256(bytes));
    },
  );

  test("the storage page cancels unfinished uploads, and frees metadata", async () => {
    const { gateway, caller, scope } = shown.cluster;
    const file = { parentId: 0n, sizeBytes: 50_000_000n, conflict: ConflictPolicy.FAIL, modifiedAtMs: 0n };
    for (const digit of ["1", "2", "3"])
      await apiOf(gateway, caller, scope()).startUpload({
        ...file,
        uploadId: digit.repeat(32),
        name: `film ${digit}.mp4`,
      });
    const left = async () =>
      (await gateway.files(caller, scope()).uploads.list({ limit: 0, cursor: new Uint8Array() })).uploads;
    const limitEntries = (entriesMax: bigint) =>
      apiOf(gateway, caller, scope()).changeUser({ userId: caller.userId, entriesMax });
    await limitEntries(1000n);
    const properties = [{ namespace: "", name: "p", value: "x".repeat(30_000) }];
    for (let number = 0; number < 17; number++) {
      const to = { parent: { path: "/Tagged" }, name: `folder ${number}` };
      const { entryId } = await gateway.files(caller, scope()).mkdir(to, { createParents: true });
      await gateway.files(caller, scope()).setAttributes({ id: entryId }, { properties });
    }
    const { page } = visitor;
    await goWithin(page, "/storage");
    const metadata = page.getByRole("region", { name: "Metadata" });
    await metadata.getByRole("button", { name: "Remove properties of /Tagged/folder 0" }).waitFor();
    const list = page.getByRole("region", { name: "Unfinished uploads" });
    await list.getByRole("button", { name: "Cancel film 2.mp4" }).click();
    await list.getByText("2 unfinished uploads").waitFor();
    await page.locator('[aria-label="Storage"]:focus').waitFor();
    expect(await left()).toMatchObject([{ name: "film 1.mp4" }, { name: "film 3.mp4" }]);
    expect(await axeFindings(page)).toEqual([]);
    await list.getByRole("button", { name: "Cancel all" }).click();
    await list.waitFor({ state: "detached" });
    expect(await left()).toEqual([]);
    await metadata.getByRole("button", { name: "Remove all properties" }).click();
    await page.getByRole("button", { name: "Remove properties", exact: true }).click();
    await metadata.waitFor({ state: "detached" });
    await limitEntries(0n);
    await gateway.files(caller, scope()).remove({ path: "/Tagged" }, { isPermanent: true });
  });

  test("the user is asked once about conflicting files after they are compared, while other uploads continue", async () => {
    const { page } = visitor;
    await shown.cluster.store("same.txt", Buffer.from("as it is"));
    const compared = Promise.withResolvers<void>();
    await page.route(/GetFileHashes$/, (route) => compared.promise.then(() => route.continue()));
    await dropFiles(page, [
      { name: "same.txt", text: "as it is" },
      { name: "notes.md", text: "newer" },
      { name: "todo.txt", text: "newer too" },
      { name: "unrelated.txt", text: "u" },
    ]);
    const table = page.getByRole("region", { name: "Name conflicts" });
    await table.getByText("2 files already exist").waitFor();
    await expect.poll(async () => (await stored("unrelated.txt"))?.length).toBe(1);
    await table.getByRole("button", { name: "Comparing…", disabled: true }).waitFor();
    compared.resolve();
    await page.getByText("An identical file already exists").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    const choice = table.getByRole("group", { name: "What to do with todo.txt" });
    await choice.getByRole("button", { name: "Replace" }).click();
    await table.getByRole("button", { name: "Upload 2 files" }).click();
    await showAllRows();
    await rowOf(page, "notes (2).md").waitFor();
    await expect.poll(async () => (await stored("todo.txt"))?.toString()).toBe("newer too");
    expect((await stored("notes (2).md"))?.toString()).toBe("newer");
  });

  test("the upload of a folder continues after a reload, without duplicates", async () => {
    const { page } = visitor;
    const count = 140;
    await mkdir(join(folder, "interrupted"));
    for (let number = 0; number < count; number++)
      await writeFile(join(folder, "interrupted", `${number}.txt`), `text ${number}`);
    // The files need two requests, of which only the first gets through before the reload.
    let passCount = 1;
    await page.route(/PutFiles$/, (route) => (passCount-- > 0 ? route.continue() : undefined));
    await dropPaths(page, [join(folder, "interrupted")]);
    const arrived = async () =>
      (await shown.find("/interrupted")) === undefined ? 0 : (await shown.names("/interrupted")).length;
    await expect.poll(arrived, { timeout: 60_000 }).toBeGreaterThan(5);
    page.on("dialog", (dialog) => void dialog.accept().catch(() => undefined));
    await expect.poll(() => passCount).toBe(-1);
    expect(await arrived()).toBeLessThan(count);
    passCount = Infinity;
    await page.reload();
    await expect.poll(arrived, { timeout: 30_000 }).toBe(count);
    await page.getByText(/files? uploaded$/).waitFor();
  });

  test("over plain HTTP, an upload is reported as interrupted only after it stopped, and only to its owner", async () => {
    const url = shown.cluster.origin.replace("127.0.0.1", "drive.lan");
    await visitor.leave();
    visitor = await shown.visit({ url });
    const { page, context } = visitor;
    await signIn(page, seedAccount);
    const shelfId = await shown.makeFolder("Shelf");
    await shown.makeFolder("Other", shelfId);
    await goWithin(page, `/f/${shelfId}`);
    await rowOf(page, "Other").waitFor();
    await mkdir(join(folder, "Manual"));
    for (let number = 0; number < 7; number++) await writeFile(join(folder, "Manual", `${number}.txt`), `${number}`);
    // Groups are refused, so that the files arrive one by one.
    await page.route(/PutFiles$/, (route) => route.fulfill({ status: 413 }));
    let passCount = 3;
    await page.route(/api\/v1\/files\?/, (route) => (passCount-- > 0 ? route.continue() : undefined));
    await dropPaths(page, [join(folder, "Manual")]);
    await page.getByText("3 of 7 files").waitFor();
    // Simulate a crashed tab, which leaves a saved batch that no open tab is running.
    await page.evaluate(() => {
      const [, text] = Object.entries<string>(localStorage).find(([key]) => key.startsWith("holdfast.batch.")) ?? [];
      const crashed = text?.replace(/"batchKey":"\w+"/, '"batchKey":"0"').replace("Manual", "Crashed");
      localStorage.setItem("holdfast.batch.0", crashed ?? "");
    });
    const cardsOf = (tab: Page) => tab.getByRole("region", { name: "Interrupted upload" });
    const { page: second } = await shown.visit({ url, context });
    await second.goto("/");
    await cardsOf(second).getByText("The upload of Crashed stopped").waitFor();
    await expect.poll(() => cardsOf(second).count()).toBe(1);
    await second.getByRole("button", { name: "Dismiss" }).click();
    await second.close();

    page.on("dialog", (dialog) => void dialog.accept().catch(() => undefined));
    await page.reload();
    passCount = Infinity;
    await cardsOf(page).getByText("The upload of Manual stopped at 3 of 7 files").waitFor();
    const ownCookies = await context.cookies();
    await signIn(page, collaborator);
    await dropFiles(page, [{ name: "of the collaborator.txt", text: "g" }]);
    await page.getByText("1 file uploaded").waitFor();
    await expect.poll(() => cardsOf(page).count()).toBe(0);

    await context.addCookies(ownCookies);
    await page.goto(`/f/${shelfId}`);
    await cardsOf(page).waitFor();
    await dropPaths(page, [join(folder, "Manual")]);
    await page.getByText("4 files uploaded").waitFor();
    await page.getByText("3 identical files already exist").waitFor();
    await expect.poll(() => cardsOf(page).count()).toBe(0);
    expect(await shown.names("/Shelf/Manual")).toHaveLength(7);
  });

  // In CI, upload-queue.test.ts and the Storage page test cover cancelling.
  if (inject("isSoak"))
    test("a cancelled upload leaves nothing behind", async () => {
      const { page } = visitor;
      const endLimit = await limitUploads(page, unitBytes);
      const abortedBefore = uploadCommands("abortUpload");
      await writeFile(join(folder, "unwanted.bin"), randomBytes(20 * unitBytes));
      await choose(page, join(folder, "unwanted.bin"));
      await page.getByRole("button", { name: "Cancel unwanted.bin" }).click();
      await expect.poll(() => uploadCommands("abortUpload")).toBeGreaterThan(abortedBefore);
      expect(await stored("unwanted.bin")).toBeUndefined();
      await endLimit();
    });
});
