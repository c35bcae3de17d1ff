import { dayMs, must } from "@holdfast/base";
import { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Message } from "../../packages/gateway/src/messages/messages.ts";
import { clientOf } from "../../packages/gateway/src/testing/connect-clients.ts";
import { connectS3 } from "../../packages/gateway/src/testing/s3-client.ts";
import { axeFindingsInBothThemes } from "./src/accessibility.ts";
import { mustSkipBrowser } from "./src/browser.ts";
import { seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

const fileNames = Array.from({ length: 70 }, (_, number) => `Letter ${number + 1}.txt`);

describe.skipIf(mustSkipBrowser("the warning about mass changes"))("the warning about mass changes", () => {
  const sent: Message[] = [];
  let shown: ClusterPage;
  beforeAll(async () => {
    const email = { send: async (message: Message) => void sent.push(message), close: () => undefined };
    shown = await startClusterPage({ messageTransports: { email } });
  });
  afterAll(() => shown.stop());

  /** Connects a device as a sync app, and lets it upload a folder of files that were last modified a year ago. */
  async function connectDevice(name: string, folder: string, { prunes = false } = {}) {
    const { cluster } = shown;
    const security = clientOf(cluster, SecurityService, cluster.bearer.Authorization.slice("Bearer ".length));
    const folderId = BigInt(await shown.makeFolder(folder));
    const limits = prunes ? { folderId, mayDeletePermanently: true, bypassesTrash: true } : {};
    const { password } = await security.createAppPassword({ name, ...limits });
    const url = `${cluster.origin}/remote.php/webdav${prunes ? "" : `/${folder}`}`;
    const Authorization = `Basic ${btoa(`${seedAccount.email}:${password}`)}`;
    const send = async (method: string, file: string, body?: string, headers = {}) => {
      const request = { method, body: body ?? null, headers: { Authorization, ...headers } };
      return (await fetch(`${url}/${encodeURIComponent(file)}`, request)).status;
    };
    const oldTime = { "X-OC-Mtime": String(Math.floor((Date.now() - 365 * dayMs) / 1000)) };
    for (const file of fileNames) expect(await send("PUT", file, `Dear ${file}`, oldTime)).toBe(201);
    return send;
  }

  test("the owner disconnects an infected device and rewinds its changes", async () => {
    const send = await connectDevice("Laptop", "Letters");
    const { page, problems, leave } = await shown.enter();
    const button = (name: string) => page.getByRole("button", { name, exact: true });
    await send("PUT", "Pay us.txt", "Send coins");
    for (const file of fileNames) {
      await send("PUT", `${file}.locked`, "Encrypted");
      await send("DELETE", file);
    }
    await shown.cluster.put("Later work.txt", Buffer.from("Mine"), {
      parent: String(must(await shown.find("/Letters"), "the folder exists").entryId),
    });

    const notice = page.getByRole("region", { name: "Warnings" });
    await notice.getByText(/your device “Laptop” changed or deleted at least \d+ files in “Letters”/).waitFor();
    await expect.poll(() => sent.map(({ subject }) => subject)).toEqual([expect.stringContaining("“Laptop”")]);
    expect(await axeFindingsInBothThemes(page)).toEqual([]);

    await button("Disconnect and rewind").press("Enter");
    const dialog = page.getByRole("dialog");
    await dialog.getByText("Pay us.txt").waitFor({ state: "attached" });
    expect(await send("PUT", "More.txt", "Encrypted")).toBe(401);
    await expect.poll(() => page.locator("#notices").textContent()).toBe("");
    await dialog.getByRole("button", { name: "Rewind", exact: true }).click();
    await dialog.getByText("The rewind is complete").first().waitFor();

    expect(await shown.names("/Letters")).toEqual(["Later work.txt", ...fileNames]);
    for (const file of fileNames) expect(String(await shown.read(`/Letters/${file}`))).toBe(`Dear ${file}`);
    // History hides the notice anyway, so only another page shows that the warning has closed.
    await dialog.getByRole("button", { name: "Open the folder" }).click();
    await page.waitForURL((url) => !url.pathname.startsWith("/history/"));
    await page.getByRole("button", { name: "History", exact: true }).waitFor();
    await expect.poll(() => page.locator("#notices").textContent()).toBe("");
    expect([sent.length, problems]).toEqual([1, []]);
    await leave();
  });

  test("a warning about pruned files offers the application data setting instead of a rewind", async () => {
    const send = await connectDevice("Backup", "Backups", { prunes: true });
    await send("PUT", "New backup", "New");
    for (const file of fileNames) await send("DELETE", file);
    const { page, problems, leave } = await shown.enter();
    const notice = page.getByRole("region", { name: "Warnings" });
    await notice.getByText("70 files were deleted or overwritten permanently").waitFor();
    await expect.poll(() => notice.getByRole("button", { name: /rewind/ }).count()).toBe(0);
    await notice.getByRole("button", { name: "Mark as application data" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("link", { name: "Object Lock" }).waitFor();
    await dialog.getByRole("button", { name: "Mark as application data" }).click();
    await expect.poll(() => page.locator("#notices").textContent()).toBe("");
    const { isAppData, parentId, createdAtMs } = must(await shown.find("/Backups/New backup"), "the file exists");
    expect(isAppData).toBe(true);

    await page.goto(`/history/${parentId}?at=${createdAtMs}&rewind=true`);
    await dialog.getByText("so a rewind can’t bring them back").waitFor();
    await expect.poll(() => dialog.getByRole("checkbox", { name: /Keep files/ }).isChecked()).toBe(true);
    expect(problems).toEqual([]);
    await leave();
  });

  test("the notification about kept S3 objects offers the application data setting", async () => {
    const s3 = await connectS3(shown.cluster, await shown.cluster.serveS3());
    await s3.send("PUT", "/dumps");
    for (const body of [Buffer.alloc(10_000_000), Buffer.from("next")]) await s3.send("PUT", "/dumps/latest", { body });
    const { page, problems, leave } = await shown.enter();
    await page.getByRole("button", { name: /^Notifications/ }).click();
    await page.getByRole("link", { name: /keeps 10 MB of files that S3 clients overwrote/ }).click();
    await page.getByRole("dialog", { name: /dumps/ }).getByRole("button", { name: "Mark as application data" }).click();
    await expect.poll(async () => (await shown.find("/dumps/latest"))?.isAppData).toBe(true);
    expect(problems).toEqual([]);
    await leave();
  });

  test("a new key's folder can be marked as application data", async () => {
    const parent = String(await shown.makeFolder("Database"));
    await shown.cluster.put("table", Buffer.from("rows"), { parent });
    const { page, leave } = await shown.enter();
    await page.goto("/security");
    await page.getByRole("button", { name: /(New|Create) S3 key/ }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("textbox", { name: "Name" }).fill("ClickHouse");
    await dialog.getByText("Database", { exact: true }).click();
    await dialog.getByRole("checkbox", { name: "Mark this folder as application data" }).check();
    await dialog.getByRole("button", { name: "Create S3 key" }).click();
    await expect.poll(async () => (await shown.find("/Database/table"))?.isAppData).toBe(true);
    await leave();
  });

  test("“That was me” closes the warning, and the device keeps working", async () => {
    const send = await connectDevice("Desktop", "Drafts");
    for (const file of fileNames) await send("PUT", file, "Reformatted");
    const { page, problems, leave } = await shown.enter();
    await page.getByRole("button", { name: "That was me" }).click();
    await page.getByRole("region", { name: "Warnings" }).waitFor({ state: "detached" });
    expect([await send("PUT", "More.txt", "More"), problems]).toEqual([201, []]);
    await leave();
  });
});
