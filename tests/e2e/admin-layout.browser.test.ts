import { must } from "@holdfast/base";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { axeFindings, axeFindingsInBothThemes } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser } from "./src/browser.ts";
import { seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { showScene } from "./src/overview-scenes.ts";

const boxOf = async (element: Locator) => must((await element.boundingBox()) ?? undefined, "the element is visible");

describe.skipIf(mustSkipBrowser("admin layout"))("the Admin pages at 1366 × 800", () => {
  let shown: ClusterPage;
  let page: Page;
  beforeAll(async () => {
    shown = await startClusterPage();
    ({ page } = await shown.enter({ path: "/admin", width: 1366, height: 800 }));
  });
  afterAll(() => shown.stop());
  const region = (name: string) => page.getByRole("region", { name, exact: true });

  test("the checklist leads to inviting twenty people into a new group", async () => {
    await region("Get started").getByRole("button", { name: "Invite people" }).click();
    const lines = Array.from({ length: 20 }, (_, number) => `Person ${number} <p${number}@example.org>`);
    await page.getByLabel("E-mail addresses").fill([seedAccount.email, ...lines].join("\n"));
    await page.getByLabel("Group").fill("Staff");
    await page.getByRole("button", { name: "Invite 21 people" }).click();
    await page
      .getByRole("dialog", { name: "20 people were invited" })
      .getByText(`Could not invite ${seedAccount.email}.`)
      .waitFor();
    await expect
      .poll(async () => (await page.getByLabel("Invitation links").inputValue()).match(/invite#/g))
      .toHaveLength(20);
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("link", { name: "Groups" }).click();
    await page.getByRole("row", { name: /^Staff 20 / }).waitFor();
  });

  test("there are seven pages, and the former addresses lead to them", async () => {
    await expect
      .poll(() => page.locator("nav div[lang=en] a").allInnerTexts())
      .toEqual(["Overview", "Machines", "Storage", "Backup", "People", "Sharing", "Settings", "Back to files"]);
    for (const [former, current] of Object.entries({
      masters: ["Machines", "Masters"],
      encryption: ["Machines", "Encryption"],
      data: ["Storage", "Health"],
      offsite: ["Backup"],
      guests: ["People", "Guests"],
      groups: ["People", "Groups"],
      teams: ["Sharing", "Team folders"],
      links: ["Sharing", "Public links"],
      webhooks: ["Settings", "Webhooks"],
    })) {
      await goWithin(page, `/admin/${former}`);
      await expect.poll(() => page.locator("nav a[aria-current]").allInnerTexts()).toEqual(current);
    }
    expect((await page.goto("/admin/offsite/usb"))?.status()).toBe(200);
    await page.waitForURL("**/admin/backup/usb");
  });

  test.each([
    ["healthy", 12, []],
    ["repairing", 1, ["Show affected files"]],
    ["repairing", 12, ["Show affected files"]],
    ["full", 12, ["Add a machine"]],
    ["offline", 3, ["Open host-3"]],
  ] as const)(
    "%s with %i machines: the first screen has one sentence, the chart and every machine",
    async (scene, count, actions) => {
      await showScene(page, scene, count);
      if (scene === "healthy") await region("Get started").waitFor();
      await page.getByRole("heading", { level: 1, name: /^[^.]+\.$/ }).waitFor();
      await expect.poll(() => region("State of the data").locator("a, button").allInnerTexts()).toEqual(actions);
      const chart = region("Replication health").getByRole("img", { name: /^Chart/ });
      expect((await boxOf(chart)).height).toBeGreaterThanOrEqual(160);
      const states = await page.locator("[data-machine] small").all();
      expect(states).toHaveLength(count);
      const repair =
        scene === "repairing" ? [region("Repair").getByRole("progressbar"), page.getByText(/min.* left$/)] : [];
      const screen = await boxOf(region("Overview page"));
      for (const element of [chart, ...states, ...repair, page.getByRole("button", { name: "Test a failure…" })]) {
        const { y, height } = await boxOf(element);
        expect(y + height).toBeLessThanOrEqual(screen.y + screen.height);
      }
      if (scene === "repairing")
        await expect
          .poll(() => page.locator("[data-node=node-2] [data-state]").allInnerTexts())
          .toEqual(["marked as failed"]);
    },
  );

  test("a warning is one line that expands", async () => {
    await showScene(page, "offline", 3);
    const warning = page.locator("[data-problem=machine_away]");
    expect((await boxOf(warning)).height).toBeLessThan(40);
    await warning.getByText("host-3 is offline").click();
    await warning.getByText("has stopped reporting").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
  });

  test("the checklist marks what is done, and can be dismissed", async () => {
    await showScene(page, "healthy", 1);
    await expect.poll(() => page.locator("[data-done=true]").allInnerTexts()).toEqual(["Invite people"]);
    await region("Get started").getByRole("button", { name: "Dismiss" }).click();
    await region("Get started").waitFor({ state: "detached" });
  });
});
