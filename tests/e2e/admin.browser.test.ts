import { freePort } from "@holdfast/tests-conformance";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { launchBrowser, mustSkipBrowser, untilFocused, type Visitor } from "./src/browser.ts";
import { chooseAction } from "./src/choose-action.ts";
import { guest as guestAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { answerOverview, madeUpOverview } from "./src/made-up-overview.ts";

const newNode = { name: "", joinSecret: "" };

describe.skipIf(mustSkipBrowser("admin"))("the overview of the admin page", () => {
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

  // Every test has a cluster of its own, because where replicas lie depends on all that was done before.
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

  describe("as an administrator at a desk", () => {
    beforeEach(async () => {
      visitor = await shown.enter({ path: "/admin" });
      page = visitor.page;
      page.setDefaultTimeout(60_000);
      await page.locator("[data-node='node-1']").waitFor();
    });
    afterEach(() => expect(visitor.problems).toEqual([]));

    test("a drain shows what would happen before its button works, then its progress, and can be cancelled", async () => {
      await shown.fillDisks();
      let letGo = (): void => undefined;
      const held = new Promise<void>((resolve) => (letGo = resolve));
      await page.route(/Predict$/, async (route) => {
        await held;
        await route.continue();
      });
      await choose("node-2", "Drain…");
      const button = dialog().getByRole("button", { name: "Drain node-2" });
      await dialog().getByText("Computing…").waitFor();
      await expect.poll(() => button.isDisabled()).toBe(true);
      letGo();
      await dialog().getByText("every chunk keeps a replica").waitFor();
      await dialog().getByLabel(/^Why/).fill("old disks");
      expect((await shown.fleet()).tasks).toEqual([]);
      await button.click();
      await dialog().waitFor({ state: "detached" });
      expect((await shown.fleet()).tasks).toMatchObject([
        { kind: "drain", nodeId: await shown.nodeId("node-2"), reason: "old disks" },
      ]);
      await task("node-2").getByRole("progressbar").waitFor();
      await task("node-2").getByText("“old disks”").waitFor();
      await task("node-2")
        .getByText(/chunks? needs? .* is 100 % full/)
        .first()
        .waitFor();
      await task("node-2").getByRole("button", { name: "Cancel drain…" }).click();
      await dialog().getByRole("button", { name: "Cancel drain" }).click();
      await task("node-2").waitFor({ state: "detached" });
      expect((await shown.fleet()).tasks).toEqual([]);
    });

    // `npm test` shows a refusal in admin-pages.browser.test.ts, and removes a node in fleet-commands.sim.test.ts.
    if (inject("isSoak"))
      test("a refusal shows its reason and disables the button; a drained node is removed by its name", async () => {
        await choose("node-4", "Remove…");
        await dialog()
          .getByRole("alert")
          .getByText(/node-4 .*holds/)
          .waitFor();
        await expect.poll(() => dialog().getByRole("button", { name: "Remove permanently" }).isDisabled()).toBe(true);
        await page.keyboard.press("Escape");
        await dialog().waitFor({ state: "detached" });
        await row(await startNode()).waitFor();
        await shown.administer({ case: "drainNode", value: { nodeId: await shown.nodeId("node-4"), reason: "" } });
        await task("node-4").getByText("Drained: it holds nothing that is needed.").waitFor();
        await choose("node-4", "Remove…");
        const remove = dialog().getByRole("button", { name: "Remove permanently" });
        const word = dialog().getByLabel("Type node-4 to go on");
        await word.fill("node-3");
        await expect.poll(() => remove.isDisabled()).toBe(true);
        await word.fill("node-4");
        await remove.click();
        await row("node-4").waitFor({ state: "detached" });
      });

    // `npm test` has maintenance in admin-pages.browser.test.ts, and these commands in admin-fleet.io.test.ts.
    if (inject("isSoak"))
      test("maintenance, a declared failure and labels are sent as entered", async () => {
        await pauseRepair(true);
        await choose("node-1", "Maintenance…");
        await dialog().getByLabel("For").selectOption("4 hours");
        await dialog().getByRole("button", { name: "Start maintenance" }).click();
        await task("node-1").getByText("May be away until").waitFor();
        const [maintenance] = (await shown.fleet()).tasks;
        expect(Number(maintenance?.endsAtMs) - Number(maintenance?.startedAtMs)).toBe(14_400_000);
        await row("node-1").getByText("maintenance", { exact: true }).waitFor();
        await choose("node-1", "End maintenance…");
        await dialog().getByRole("button", { name: "End maintenance" }).click();
        await task("node-1").waitFor({ state: "detached" });
        await choose("node-3", "Declare dead…");
        await dialog().getByRole("button", { name: "Declare dead" }).click();
        await row("node-3").getByText("failed").waitFor();
        await page.getByRole("heading", { level: 1, name: /files? lacks? a replica/ }).waitFor();
        await page.getByRole("region", { name: "Repair" }).getByText("An administrator paused repair.").waitFor();
        await choose("node-3", "Take back…");
        await dialog().getByRole("button", { name: "Take back" }).click();
        await task("node-3").waitFor({ state: "detached" });
        await choose("node-3", "Zone and rack…");
        await dialog().getByLabel("Zone").fill("roof");
        await dialog().getByLabel("Rack").fill("r7");
        await dialog().getByRole("button", { name: "Save" }).click();
        await page.getByRole("heading", { name: /^roof/ }).waitFor();
      });

    test("a drill shows its remaining time, kills its node, and can be stopped at once", async () => {
      await choose("node-3", "Failure drill…");
      await dialog().getByLabel("Slow disk").check();
      await dialog().getByLabel("Added to every operation").fill("50");
      await dialog().getByLabel("Cut off").check();
      await dialog().getByLabel("For").selectOption("5 minutes");
      await dialog().getByRole("button", { name: "Start the drill" }).click();
      await page
        .getByTestId("countdown")
        .getByText(/^4:[345]\d$/)
        .waitFor();
      await row("node-3").getByText("drill").waitFor();
      await row("node-3")
        .getByText(/^dead since/)
        .waitFor();
      await page.getByRole("button", { name: "Stop now" }).click();
      await page.getByTestId("countdown").waitFor({ state: "detached" });
      await row("node-3")
        .getByText(/^live, /)
        .waitFor();
    });

    test("repair that has stopped after a mass loss goes on when it is told to", async () => {
      for (const { machine } of shown.cluster.cluster.nodes.slice(1, 3)) machine.pause();
      await page.getByRole("button", { name: "Repair anyway…" }).click();
      await dialog().getByRole("button", { name: "Repair anyway" }).click();
      await page.getByRole("button", { name: "Repair anyway…" }).waitFor({ state: "detached" });
    });

    test("a local node is started, stopped after a prediction, and started again", async () => {
      await page.getByRole("button", { name: "Add a node" }).click();
      await dialog().getByRole("button", { name: "Start a node here" }).click();
      const told = dialog().getByText(/^node-\d+ has joined and is live\.$/);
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

    test("without an answer the page says so and offers no action, until one comes", async () => {
      await page.route(/GetOverview$/, (route) => route.abort());
      await page.getByRole("heading", { name: "The cluster does not answer." }).waitFor();
      await expect.poll(() => page.getByRole("button", { name: /^Actions on|Add a node|What if/ }).count()).toBe(0);
      await expect.poll(() => page.locator("[data-tone=ok]").count()).toBe(0);
      await page.unroute(/GetOverview$/);
      await page.getByRole("button", { name: "Actions on node-1" }).waitFor();
    });

    test("six machines fit into 1,400 px; of a thousand the worst are shown, and any one is found", async () => {
      let overview = madeUpOverview(6);
      await answerOverview(page, async () => overview);
      await page.locator("[data-machine=host-6]").waitFor();
      await page.getByText("Failed requests").waitFor();
      const whole = page.getByRole("region", { name: "Overview page" });
      const bottom = () => whole.evaluate((region) => region.getBoundingClientRect().top + region.scrollHeight);
      await expect.poll(bottom).toBeLessThanOrEqual(1400);

      overview = madeUpOverview(1000, 100);
      await page.getByRole("heading", { name: "host-901, host-902, host-903 and 97 more are dead." }).waitFor();
      await row("node-901").getByText("dead").waitFor();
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

    // `npm test` drains with the mouse above, and uses such a dialog by keyboard in replace-node.browser.test.ts.
    if (inject("isSoak"))
      test("by keyboard alone: open the menu, drain, confirm; the focus comes back", async () => {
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
        await choose("node-2", "Cancel the drain…");
        await untilFocused(dialog());
        await page.keyboard.press("Escape");
        await dialog().waitFor({ state: "detached" });
      });
  });

  test("other users than administrators see none of it", async () => {
    const guest = await shown.enter({ account: guestAccount });
    await expect.poll(() => guest.page.getByRole("link", { name: "Admin" }).count()).toBe(0);
    await guest.page.goto("/admin");
    await guest.page.getByText("Only administrators can see this page").waitFor();
    await expect.poll(() => guest.page.getByRole("button", { name: "Add a node" }).count()).toBe(0);
  });

  // `npm test` runs axe on this page in page.browser.test.ts, and on a dialog and a task in replace-node.browser.test.ts.
  for (const theme of inject("isSoak") ? (["light", "dark"] as const) : []) {
    test(`axe finds nothing in ${theme}, dialogs and tasks included`, async () => {
      await shown.fillDisks();
      const nodeId = await shown.nodeId("node-2");
      await shown.administer({ case: "drainNode", value: { nodeId, reason: "axe" } });
      const other = await shown.enter({ theme, path: "/admin" });
      await other.page.getByRole("region", { name: "Capacity" }).waitFor();
      await other.page.getByRole("progressbar").waitFor();
      expect(await axeFindings(other.page)).toEqual([]);
      for (const action of ["Failure drill…", "Remove…", "Zone and rack…"]) {
        await other.page.getByRole("button", { name: "Actions on node-3" }).click();
        await other.page.getByRole("menuitem", { name: action }).click();
        await other.page
          .getByText(action === "Zone and rack…" ? "spread over zones" : "Repair can restore all")
          .waitFor();
        expect([action, await axeFindings(other.page, "[role=dialog]")]).toEqual([action, []]);
        await other.page.keyboard.press("Escape");
        await other.page.getByRole("dialog").waitFor({ state: "detached" });
      }
    });
  }

  // `npm test` looks at this page on a phone in page.browser.test.ts, and at a dialog in replace-node.browser.test.ts.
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
      await phone.page.getByRole("menuitem", { name: "Failure drill…" }).tap();
      await phone.page.getByText("Repair can restore all").waitFor();
      await expect.poll(() => Promise.all([overflow(), clipped()])).toEqual([0, []]);
      const box = await phone.page.getByRole("button", { name: "Start the drill" }).boundingBox();
      expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThanOrEqual(740);
      expect(phone.problems).toEqual([]);
      await phone.context.close();
    });
});
