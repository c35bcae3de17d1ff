import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Requester } from "../../packages/gateway/src/fs/requester.ts";
import { axeFindingsInBothThemes } from "./src/accessibility.ts";
import { mustSkipBrowser, untilFocused } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

describe.skipIf(mustSkipBrowser("undo"))("Undo on lines of activity", () => {
  let shown: ClusterPage;
  beforeAll(async () => {
    shown = await startClusterPage();
  });
  afterAll(() => shown.stop());

  test.each([1280, 390])("the keyboard undoes one line and leaves the others, at %i px", async (width) => {
    const { cluster } = shown;
    const folderId = await shown.makeFolder(`Plans ${width}`);
    const entryId = await shown.makeFolder("Spring", folderId);
    const owner = new Requester(cluster.masters, cluster.caller, cluster.scope());
    await owner.execute("moveEntry", { entryId, targetName: "Autumn" });
    await shown.makeFolder("Winter", folderId);
    const { page, problems, leave } = await shown.enter({ path: `/f/${folderId}` });
    await page.getByRole("button", { name: "Show details" }).click();
    await page.setViewportSize({ width, height: 800 });
    await page.getByRole("tab", { name: "Activity" }).click();
    const activity = page.getByRole("region", { name: "Activity" });
    const line = activity.getByRole("listitem").filter({ hasText: "renamed “Spring” to “Autumn”" });
    await line.getByRole("button", { name: "Undo" }).focus();
    await page.keyboard.press("Enter");
    const question = page.getByRole("dialog", { name: "Undo this change?" });
    await question.getByText("Later changes are kept").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await question.getByRole("button", { name: "Undo" }).press("Enter");
    await page.getByRole("dialog", { name: "The undo is complete" }).waitFor();
    await page.keyboard.press("Escape");
    await line.getByText("Undone").waitFor();
    await untilFocused(line);
    await activity.getByText("undid a change to “Autumn”").waitFor();
    expect(await shown.names(`/Plans ${width}`)).toEqual(["Spring", "Winter"]);
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    expect(problems).toEqual([]);
    await leave();
  });
});
