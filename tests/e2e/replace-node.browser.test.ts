import { freePort } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { launchBrowser, mustSkipBrowser, untilFocused, type Visitor } from "./src/browser.ts";
import { chooseAction } from "./src/choose-action.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

describe.skipIf(mustSkipBrowser("replacing a node"))("replacing a node on the Admin pages", () => {
  let browser: Browser;
  let port: number;
  let shown: ClusterPage;
  let visitor: Visitor;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    port = await freePort();
  });
  afterAll(() => browser.close());

  // Each test gets its own cluster, because the placement of replicas depends on all earlier operations.
  beforeEach(async () => {
    shown = await startClusterPage({ browser, port });
    visitor = await shown.enter({ path: "/admin" });
    page = visitor.page;
    page.setDefaultTimeout(30_000);
    await page.locator("[data-node='node-1']").waitFor();
  });
  afterEach(async () => {
    const problems = [...visitor.problems];
    await shown.stop();
    expect(problems).toEqual([]);
  });

  const dialog = () => page.getByRole("dialog");
  const processes = async () =>
    (await shown.cluster.gateway.localNodes.list(shown.cluster.caller, shown.cluster.scope())) ?? [];
  const stateOf = async (name: string) => (await processes()).find((process) => process.name === name)?.state;
  const choose = (node: string, action: string) => chooseAction(page, node, action);

  test("replacing a node shows the prediction, then the command for the new machine", async () => {
    await choose("node-3", "Replace…");
    await dialog().getByText("A new node takes over this node’s name").waitFor();
    await dialog().getByText("every chunk keeps a replica").waitFor();
    await dialog().getByRole("button", { name: "Generate join command" }).click();
    await dialog().getByTestId("join-command").waitFor();
    expect((await shown.fleet()).joinTokens.at(-1)).toMatchObject({ replacesNodeId: await shown.nodeId("node-3") });
    await dialog().getByRole("button", { name: "Close" }).click();
    await page.getByRole("link", { name: "Add a machine" }).click();
    await page.getByRole("button", { name: "Revoke replaces node-3" }).click();
    await page.getByRole("button", { name: "Revoke replaces node-3" }).waitFor({ state: "detached" });
  });

  test("a node can be replaced by a local node with the keyboard alone; the new node takes its name and can be stopped", async () => {
    await shown.fillDisks();
    const replacesNodeId = await shown.nodeId("node-4");
    await choose("node-4", "Replace…");
    await dialog().getByLabel("Valid for").waitFor();
    await untilFocused(dialog());
    await dialog().getByLabel("On another machine").focus();
    await page.keyboard.press("ArrowDown");
    await dialog().getByText("every chunk keeps a replica").waitFor();
    await expect.poll(() => dialog().getByLabel("Valid for").count()).toBe(0);
    const focused = () => page.evaluate(() => document.activeElement?.textContent ?? "");
    for (let presses = 0; presses < 10 && (await focused()) !== "Start replacement here"; presses++)
      await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await dialog().getByText("node-4 has joined and is online. It uses the folder node-5 on this machine.").waitFor();
    await dialog().getByText("node-4.old is moving its replicas").waitFor();
    expect((await shown.fleet()).joinTokens.at(-1)).toMatchObject({ replacesNodeId });
    await page.keyboard.press("Escape");
    const retired = page.locator("[data-task='node-4.old']");
    await retired.getByText(/^node-4\.old: 0 % drained · \d+ of \d+ replicas left/).waitFor();
    await expect.poll(() => retired.getByRole("button").count()).toBe(0);
    await choose("node-4", "Stop…");
    await dialog().getByRole("button", { name: "Stop node-4" }).click();
    await page.getByText("is stopped on this machine (folder node-5)").waitFor();
    await page.getByRole("button", { name: "Start node-4" }).click();
    await page.getByText("node-4 was started").waitFor();
    shown.freeDisks();
    await page.locator("[data-node='node-4.old']").waitFor({ state: "detached" });
    expect(await stateOf("node-5")).toBe("running");
  });

  // CI covers this refusal in admin-fleet.io.test.ts, and the display of refusals in admin-pages.browser.test.ts.
  if (inject("isSoak"))
    test("a refused local replacement shows the reason, and the option is hidden if nodes cannot be started", async () => {
      await shown.fillDisks();
      const nodeId = await shown.nodeId("node-1");
      await choose("node-1", "Replace…");
      await dialog().getByLabel("On this machine").check();
      await dialog().getByText("every chunk keeps a replica").waitFor();
      const { caller, gateway, scope } = shown.cluster;
      await gateway.startReplacement({ caller, replacesNodeId: nodeId }, scope());
      await expect.poll(async () => (await shown.fleet()).tasks).toMatchObject([{ nodeId, kind: "drain" }]);
      await dialog()
        .getByRole("alert")
        .getByText(/was already replaced by/)
        .waitFor();
      await expect.poll(() => dialog().getByRole("button", { name: "Start replacement here" }).isDisabled()).toBe(true);
      Object.assign(gateway.localNodes, { list: async () => undefined });
      await dialog().getByLabel("On this machine").waitFor({ state: "detached" });
      await dialog().getByRole("button", { name: "Generate join command" }).waitFor();
    });

  const variants = [
    ["dark", "node-2"],
    ["light", "node-3"],
  ] as const;
  for (const [theme, node] of inject("isSoak") ? variants : variants.slice(0, 1)) {
    test(`the dialog passes the accessibility checks in the ${theme} theme, and fits into 360 px`, async () => {
      await shown.fillDisks();
      await visitor.leave();
      const phone = await shown.enter({ theme, width: 360, height: 740, isTouch: true, path: "/admin" });
      const { page: small } = phone;
      const successor = `node-${(await processes()).length + 1}`;
      const fits = async () => {
        expect(await axeFindings(small, "[role=dialog]")).toEqual([]);
        const beyond = () =>
          small.evaluate(() =>
            [...document.querySelectorAll("[role=dialog], [role=dialog] *")]
              .filter((element) => element.getBoundingClientRect().right > innerWidth + 1)
              .map((element) => element.textContent),
          );
        await expect.poll(beyond).toEqual([]);
        await expect.poll(() => small.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
      };
      await chooseAction(small, node, "Replace…");
      await small.getByLabel("On this machine").tap();
      await small.getByText("Full repair possible").waitFor();
      await fits();
      const start = small.getByRole("button", { name: "Start replacement here" });
      const box = await start.boundingBox();
      expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThanOrEqual(740);
      await start.tap();
      await small.getByText(`${node} has joined and is online. It uses the folder ${successor}`).waitFor();
      await fits();
      await small.getByRole("button", { name: "Close" }).tap();
      await small.locator(`[data-task='${node}.old']`).waitFor();
      expect(await axeFindings(small)).toEqual([]);
      expect(phone.problems).toEqual([]);
      await phone.context.close();
    });
  }
});
