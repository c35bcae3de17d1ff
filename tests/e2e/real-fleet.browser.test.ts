import { randomBytes } from "node:crypto";
import {
  type EdgeClient,
  type LocalMachine,
  signIn,
  startLocalCluster,
  testUser,
  withoutWaits,
} from "@holdfast/tests-harness";
import { callCommand } from "@holdfast/tests-harness/commands";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { launchBrowser, mustSkipBrowser, openVisitor, signInByCookie, type Visitor } from "./src/browser.ts";

/** The tests run in order on a cluster of real processes. */
describe.skipIf(mustSkipBrowser("a real fleet"))("the Admin pages on a real cluster", () => {
  let cluster: LocalMachine;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  let admin: EdgeClient;
  const content = randomBytes(15_000_000);

  beforeAll(async () => {
    cluster = await startLocalCluster({ flags: [...withoutWaits, "--masters", "1", "--chunk-size-bytes", "1048576"] });
    admin = await signIn(cluster.origin);
    expect((await admin.put("kept.bin", content)).status).toBe(201);
    browser = await launchBrowser();
    visitor = await openVisitor(browser, { url: cluster.origin });
    page = visitor.page;
    page.setDefaultTimeout(60_000);
    await signInByCookie(visitor, testUser);
    await page.goto("/admin");
  });
  afterAll(async () => {
    expect(visitor.problems).toEqual([]);
    await browser.close();
    await cluster.destroy();
  });

  const dialog = () => page.getByRole("dialog");
  const nodesNow = async () => (await admin.admin.getStatus({})).status?.nodes ?? [];

  async function expectFileIntact(): Promise<void> {
    await callCommand(admin, "admin", "health", "--wait", "--timeout", "120s", "--strict");
    const { entry } = await admin.drive.getEntry({ path: "/kept.bin" });
    expect(content.equals(await (await admin.get(entry?.entryId ?? 0n)).bytes())).toBe(true);
  }

  async function choose(node: string, action: string): Promise<void> {
    await page.getByRole("button", { name: `Actions on ${node}` }).click();
    await page.getByRole("menuitem", { name: action }).click();
    await dialog().getByText("Full repair possible").waitFor();
  }

  test("a local node is started and comes online", async () => {
    await page.getByRole("button", { name: "Add a node" }).click();
    await dialog().getByRole("button", { name: "Start a node here" }).click();
    await dialog().getByText("node-5 has joined and is online.").waitFor();
    await dialog().getByRole("button", { name: "Close" }).click();
    await page
      .locator("[data-node='node-5']")
      .getByText(/^online$/)
      .waitFor();
    expect(await cluster.isRunning("node-5")).toBe(true);
  });

  test("an old node is drained, removed and stopped by one action; the file is intact", async () => {
    await choose("node-2", "Remove…");
    await dialog().getByText("Full repair possible").waitFor();
    await dialog().getByLabel("Type node-2 to confirm").fill("node-2");
    await dialog().getByRole("button", { name: "Remove permanently" }).click();
    await page.locator("[data-node='node-2']").waitFor({ state: "detached", timeout: 180_000 });
    await expect.poll(() => cluster.isRunning("node-2"), { timeout: 20_000 }).toBe(false);
    await expectFileIntact();
    const nodes = await nodesNow();
    expect(nodes.map(({ name }) => name).sort()).toEqual(["node-1", "node-3", "node-4", "node-5"]);
  });

  test("a node is replaced by a local one, which gets its name and replicas; the old node is removed and the file is complete", async () => {
    const idOf = async (name: string) => (await nodesNow()).find((node) => node.name === name)?.nodeId;
    const oldId = await idOf("node-1");
    await choose("node-1", "Replace…");
    await dialog().getByLabel("On this machine").check();
    await dialog().getByRole("button", { name: "Start replacement here" }).click();
    await dialog().getByText("node-1 has joined and is online. It uses the folder node-6 on this machine.").waitFor();
    await dialog().getByRole("button", { name: "Close" }).click();
    await page.locator("[data-node='node-1']").waitFor();
    await page.locator("[data-node='node-1.old']").waitFor({ state: "detached", timeout: 180_000 });
    expect(await idOf("node-1")).not.toBe(oldId);
    await expect.poll(() => cluster.isRunning("node-1"), { timeout: 20_000 }).toBe(false);
    expect(await cluster.isRunning("node-6")).toBe(true);
    await expectFileIntact();
    expect((await nodesNow()).map(({ name }) => name).sort()).toEqual(["node-1", "node-3", "node-4", "node-5"]);
  });

  test("a join command is generated, and the CLI lists and revokes its token", async () => {
    await page.getByRole("link", { name: "Add a machine" }).click();
    await page.getByRole("button", { name: "Continue with this machine only" }).click();
    await page.getByLabel("Storage only").check();
    await page.getByRole("button", { name: "Generate join command" }).click();
    await page.getByText("unused, valid for").waitFor();
    const { documents } = await callCommand(admin, "admin", "node", "join-token", "ls");
    expect(documents).toMatchObject([{ joinTokens: [{ label: "replaces node-1" }, { label: "" }] }]);
    await callCommand(admin, "admin", "node", "join-token", "revoke", "--all");
    await page.getByText("unused, valid for").waitFor({ state: "detached" });
    await page.getByRole("link", { name: "Overview" }).click();
  });

  test("a drill takes a node offline, is labelled in the timeline, and ends immediately when stopped", async () => {
    await choose("node-3", "Test a failure…");
    await dialog().getByRole("button", { name: "Start drill" }).click();
    await page.getByTestId("countdown").waitFor();
    const row = page.locator("[data-node='node-3']");
    await row.getByText(/not responding|offline/).waitFor();
    await page.getByRole("button", { name: "Stop now" }).click();
    await page.getByTestId("countdown").waitFor({ state: "detached" });
    await row.getByText(/^online$/).waitFor();
    await page.getByRole("link", { name: "Timeline" }).first().click();
    const events = page.getByRole("region", { name: /^Events/ }).getByRole("listitem");
    await events.filter({ hasText: "node-3" }).getByText("drill", { exact: true }).first().waitFor();
  });
});
