import { freePort } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { launchBrowser, mustSkipBrowser, untilFocused, type Visitor } from "./src/browser.ts";
import { chooseAction } from "./src/choose-action.ts";
import { collaborator as collaboratorAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { answerOverview, madeUpOverview } from "./src/made-up-overview.ts";

const newNode = { name: "", joinSecret: "" };

describe.skipIf(mustSkipBrowser("admin"))("the Admin overview", () => {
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
    for (const name of ["node-3", "node-4"]) await label(name);
  });
  afterEach(() => shown.stop());

  const dialog = () => page.getByRole("dialog");
  const row = (node: string) => page.locator(`[data-node='${node}']`);
  const task = (node: string) => page.locator(`[data-task='${node}']`);
  const choose = (node: string, action: string) => chooseAction(page, node, action);
  const pauseRepair = (isRepairPaused: boolean) =>
    shown.administer({ case: "setHousekeeping", value: { isRepairPaused } });
  const label = async (name: string) =>
    shown.administer({ case: "labelNode", value: { nodeId: await shown.nodeId(name), zone: "attic", rack: "" } });
  const startNode = () => shown.cluster.gateway.localNodes.start(shown.cluster.caller, newNode, shown.cluster.scope());

  describe("as an administrator on a desktop", () => {
    beforeEach(async () => {
      visitor = await shown.enter({ path: "/admin" });
      page = visitor.page;
      page.setDefaultTimeout(60_000);
      await page.locator("[data-node='node-1']").waitFor();
    });
    afterEach(() => expect(visitor.problems).toEqual([]));

    test("a drain shows its prediction before it can be started, reports its progress, and can be cancelled", async () => {
      await shown.fillDisks();
      let release = (): void => undefined;
      const held = new Promise<void>((resolve) => (release = resolve));
      await page.route(/Predict$/, async (route) => {
        await held;
        await route.continue();
      });
      await choose("node-2", "Drain…");
      const button = dialog().getByRole("button", { name: "Drain node-2" });
      await dialog().getByText("Calculating…").waitFor();
      await expect.poll(() => button.isDisabled()).toBe(true);
      release();
      await dialog().getByText("every chunk keeps a replica").waitFor();
      await dialog()
        .getByLabel(/^Reason/)
        .fill("old disks");
      expect((await shown.fleet()).tasks).toEqual([]);
      await button.click();
      await dialog().waitFor({ state: "detached" });
      expect((await shown.fleet()).tasks).toMatchObject([
        { kind: "drain", nodeId: await shown.nodeId("node-2"), reason: "old disks" },
      ]);
      await task("node-2").getByRole("progressbar").waitFor();
      await task("node-2").getByText("“old disks”").waitFor();
      await task("node-2")
        .getByText(/chunks? needs? .* has too little free space/)
        .first()
        .waitFor();
      await task("node-2").getByRole("button", { name: "Cancel drain…" }).click();
      await dialog().getByRole("button", { name: "Cancel drain" }).click();
      await task("node-2").waitFor({ state: "detached" });
      expect((await shown.fleet()).tasks).toEqual([]);
    });

    // CI covers a refusal in admin-pages.browser.test.ts, and removes a node in fleet-commands.sim.test.ts.
    if (inject("isSoak"))
      test("a refusal shows its reason and disables the button; a drained node is removed after typing its name", async () => {
        // This leaves only two nodes for three replicas.
        const nodeId = await shown.nodeId("node-1");
        await shown.administer({ case: "startMaintenance", value: { nodeId, durationMs: 3_600_000n } });
        await choose("node-4", "Remove…");
        await dialog()
          .getByRole("alert")
          .getByText(/node-4 can't be drained/)
          .waitFor();
        await expect.poll(() => dialog().getByRole("button", { name: "Remove permanently" }).isDisabled()).toBe(true);
        await page.keyboard.press("Escape");
        await dialog().waitFor({ state: "detached" });
        await shown.administer({ case: "activateNode", value: { nodeId } });
        await row(await startNode()).waitFor();
        await shown.administer({ case: "drainNode", value: { nodeId: await shown.nodeId("node-4"), reason: "" } });
        await task("node-4").getByText("Drained. You can now remove this node.").waitFor();
        await choose("node-4", "Remove…");
        const remove = dialog().getByRole("button", { name: "Remove permanently" });
        const word = dialog().getByLabel("Type node-4 to confirm");
        await word.fill("node-3");
        await expect.poll(() => remove.isDisabled()).toBe(true);
        await word.fill("node-4");
        await remove.click();
        await row("node-4").waitFor({ state: "detached" });
      });

    // CI covers maintenance in admin-pages.browser.test.ts, and these commands in admin-fleet.io.test.ts.
    if (inject("isSoak"))
      test("maintenance, marking as failed, and zone changes are sent as entered", async () => {
        await pauseRepair(true);
        await choose("node-1", "Maintenance…");
        await dialog().getByLabel("Duration").selectOption("4 hours");
        await dialog().getByRole("button", { name: "Start maintenance" }).click();
        await task("node-1").getByText("In maintenance until").waitFor();
        const [maintenance] = (await shown.fleet()).tasks;
        expect(Number(maintenance?.endsAtMs) - Number(maintenance?.startedAtMs)).toBe(14_400_000);
        await row("node-1").getByText("maintenance", { exact: true }).waitFor();
        await choose("node-1", "End maintenance…");
        await dialog().getByRole("button", { name: "End maintenance" }).click();
        await task("node-1").waitFor({ state: "detached" });
        await choose("node-3", "Mark as failed…");
        await dialog().getByRole("button", { name: "Mark as failed" }).click();
        await row("node-3").getByText("marked as failed").waitFor();
        await page.getByRole("heading", { level: 1, name: /files? (has|have) too few replicas/ }).waitFor();
        await page.getByRole("region", { name: "Repair" }).getByText("An administrator paused repair.").waitFor();
        await choose("node-3", "Return to service…");
        await dialog().getByRole("button", { name: "Return to service" }).click();
        await task("node-3").waitFor({ state: "detached" });
        await choose("node-3", "Zone and rack…");
        await dialog().getByLabel("Zone").fill("roof");
        await dialog().getByLabel("Rack").fill("r7");
        await dialog().getByRole("button", { name: "Save" }).click();
        await row("node-3").getByText(/^roof/).waitFor();
      });

    test("a drill shows its remaining time, takes its node offline, and can be stopped immediately", async () => {
      await page.getByRole("button", { name: "Test a failure…" }).click();
      await dialog().getByLabel("node-3").check();
      await dialog().getByLabel("Slow disk").check();
      await dialog().getByLabel("Delay per operation").fill("50");
      await dialog().getByLabel("Network partition").check();
      await dialog().getByLabel("Duration").selectOption("5 minutes");
      await dialog().getByRole("button", { name: "Start drill" }).click();
      await page
        .getByTestId("countdown")
        .getByText(/^4:[345]\d$/)
        .waitFor();
      await row("node-3").getByText("drill").waitFor();
      await row("node-3")
        .getByText(/^offline since/)
        .waitFor();
      await page.getByRole("button", { name: "Stop now" }).click();
      await page.getByTestId("countdown").waitFor({ state: "detached" });
      await row("node-3")
        .getByText(/^online$/)
        .waitFor();
    });

    test("an administrator can resume a repair that stopped because many nodes went offline", async () => {
      for (const { machine } of shown.cluster.cluster.nodes.slice(1, 3)) machine.pause();
      await page.getByRole("button", { name: "Repair anyway…" }).click();
      await dialog().getByRole("button", { name: "Repair anyway" }).click();
      await page.getByRole("button", { name: "Repair anyway…" }).waitFor({ state: "detached" });
    });

    test("a local node is started, stopped after a prediction, and started again", async () => {
      await page.getByRole("button", { name: "Add a node" }).click();
      await dialog().getByRole("button", { name: "Start a node here" }).click();
      const told = dialog().getByText(/^node-\d+ has joined and is online\.$/);
      await told.waitFor();
      const name = /node-\d+/.exec((await told.textContent()) ?? "")?.[0] ?? "";
      await dialog().getByRole("button", { name: "Close" }).click();
      await row(name).waitFor();
      await choose(name, "Stop…");
      await dialog().getByText("every chunk keeps a replica").waitFor();
      await dialog()
        .getByRole("button", { name: `Stop ${name}` })
        .click();
      await page.getByRole("button", { name: `Start ${name}` }).click();
      await page.getByText(`${name} was started`).waitFor();
    });

    test("while the cluster is not responding, the page says so and offers no actions", async () => {
      await page.route(/GetOverview$/, (route) => route.abort());
      await page.getByRole("heading", { name: "The cluster is not responding." }).waitFor();
      await expect.poll(() => page.getByRole("button", { name: /^Actions on|Add a node|Simulate/ }).count()).toBe(0);
      await expect.poll(() => page.locator("[data-tone=ok]").count()).toBe(0);
      await page.unroute(/GetOverview$/);
      await page.getByRole("button", { name: "Actions on node-1" }).waitFor();
    });

    test("six machines fit into 1,400 px; with a thousand machines, those with problems are shown and any can be found", async () => {
      let overview = madeUpOverview(6);
      await answerOverview(page, async () => overview);
      await page.locator("[data-machine=host-6]").waitFor();
      await page.getByText("Failed requests").waitFor();
      const whole = page.getByRole("region", { name: "Overview page" });
      const bottom = () => whole.evaluate((region) => region.getBoundingClientRect().top + region.scrollHeight);
      await expect.poll(bottom).toBeLessThanOrEqual(1400);

      overview = madeUpOverview(1000, 100);
      await page.getByRole("heading", { name: "host-901, host-902, host-903 and 97 more are offline," }).waitFor();
      await row("node-901").getByText("offline").waitFor();
      await expect.poll(() => page.locator("[data-node]").count()).toBe(8);
      await expect.poll(() => page.locator("body *").count()).toBeLessThan(2000);
      expect(await axeFindings(page)).toEqual([]);
      await page.getByRole("link", { name: /^All 1.000 nodes/ }).click();
      await expect.poll(() => page.locator("[data-node]").count()).toBe(100);
      await page.getByLabel("Filter the machines").fill("host-777");
      await expect
        .poll(() => page.locator("[data-node]").allInnerTexts())
        .toEqual([expect.stringContaining("node-777")]);
      await page.getByRole("combobox", { name: /^Search/ }).fill("node-777");
      await page.keyboard.press("Enter");
      await page.waitForURL("**/admin/nodes/node-777");
    });

    // CI drains with the mouse above, and uses such a dialog by keyboard in replace-node.browser.test.ts.
    if (inject("isSoak"))
      test("a node can be drained with the keyboard alone, and the focus returns to its menu button", async () => {
        await shown.fillDisks();
        await page.getByRole("button", { name: "Actions on node-2" }).focus();
        await page.keyboard.press("Enter");
        await page.getByRole("menuitem", { name: "Drain…" }).waitFor();
        await untilFocused(page.getByRole("menu"));
        await page.keyboard.type("dra");
        await untilFocused(page.getByRole("menuitem", { name: "Drain…" }));
        await page.keyboard.press("Enter");
        await dialog().getByText("every chunk keeps a replica").waitFor();
        await untilFocused(dialog());
        const focused = () => page.evaluate(() => document.activeElement?.textContent ?? "");
        for (let presses = 0; presses < 10 && (await focused()) !== "Drain node-2"; presses++)
          await page.keyboard.press("Tab");
        await page.keyboard.press("Enter");
        await dialog().waitFor({ state: "detached" });
        await row("node-2")
          .getByText(/^drain/)
          .waitFor();
        await expect
          .poll(() => page.evaluate(() => document.activeElement?.getAttribute("aria-label")))
          .toBe("Actions on node-2");
        await choose("node-2", "Cancel drain…");
        await untilFocused(dialog());
        await page.keyboard.press("Escape");
        await dialog().waitFor({ state: "detached" });
      });
  });

  test("users who are not administrators cannot see the Admin pages", async () => {
    const collaborator = await shown.enter({ account: collaboratorAccount });
    await expect.poll(() => collaborator.page.getByRole("link", { name: "Admin" }).count()).toBe(0);
    await collaborator.page.goto("/admin");
    await collaborator.page.getByText("Only administrators can see this page").waitFor();
    await expect.poll(() => collaborator.page.getByRole("button", { name: "Add a node" }).count()).toBe(0);
  });

  // CI runs axe on this page in page.browser.test.ts, and on a dialog and a task in replace-node.browser.test.ts.
  for (const theme of inject("isSoak") ? (["light", "dark"] as const) : []) {
    test(`the page, its dialogs and its tasks pass the accessibility checks in the ${theme} theme`, async () => {
      await shown.fillDisks();
      const nodeId = await shown.nodeId("node-2");
      await shown.administer({ case: "drainNode", value: { nodeId, reason: "axe" } });
      const other = await shown.enter({ theme, path: "/admin" });
      await other.page.getByRole("region", { name: "Capacity" }).waitFor();
      await other.page.getByRole("progressbar").waitFor();
      expect(await axeFindings(other.page)).toEqual([]);
      for (const action of ["Test a failure…", "Remove…", "Zone and rack…"]) {
        await other.page.getByRole("button", { name: "Actions on node-3" }).click();
        await other.page.getByRole("menuitem", { name: action }).click();
        await other.page.getByText(action === "Zone and rack…" ? "across zones" : "Full repair possible").waitFor();
        expect([action, await axeFindings(other.page, "[role=dialog]")]).toEqual([action, []]);
        await other.page.keyboard.press("Escape");
        await other.page.getByRole("dialog").waitFor({ state: "detached" });
      }
    });
  }

  // CI checks this page on a phone in page.browser.test.ts, and checks a dialog in
  // replace-node.browser.test.ts.
  if (inject("isSoak"))
    test("at 360 px the page, its menus and its dialogs fit", async () => {
      const phone = await shown.enter({ width: 360, height: 740, isTouch: true, path: "/admin" });
      await phone.page.getByRole("region", { name: "Capacity" }).waitFor();
      const overflow = () => phone.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      const clipped = () =>
        phone.page.evaluate(() =>
          [...document.querySelectorAll("button, input, select, h2, p")]
            .filter(
              (element) =>
                element.getBoundingClientRect().right > innerWidth + 1 &&
                element.closest("[tabindex='0'] table") === null,
            )
            .map((element) => element.textContent),
        );
      await expect.poll(() => Promise.all([overflow(), clipped()])).toEqual([0, []]);
      await phone.page.getByRole("button", { name: "Actions on node-3" }).tap();
      await phone.page.getByRole("menuitem", { name: "Test a failure…" }).tap();
      await phone.page.getByText("Full repair possible").waitFor();
      await expect.poll(() => Promise.all([overflow(), clipped()])).toEqual([0, []]);
      const box = await phone.page.getByRole("button", { name: "Start drill" }).boundingBox();
      expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThanOrEqual(740);
      expect(phone.problems).toEqual([]);
      await phone.context.close();
    });
});
