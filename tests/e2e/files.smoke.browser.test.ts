import { readFile } from "node:fs/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { mustSkipBrowser, rowOf, untilFocused, type Visitor } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";

describe.skipIf(mustSkipBrowser("files"))("basic file operations in the web app", () => {
  let shown: ClusterPage;
  let visitor: Visitor;

  beforeAll(async () => {
    shown = await startClusterPage();
  });
  afterAll(() => shown.stop());
  beforeEach(async () => {
    visitor = await shown.enter();
  });
  afterEach(async () => {
    expect(visitor.problems).toEqual([]);
    await visitor.leave();
  });

  const childNames = () => shown.names("/");

  test("a folder can be created and opened, and the breadcrumbs lead back to its parent", async () => {
    const { page } = visitor;
    await page.getByRole("navigation", { name: "Places" }).getByRole("button", { name: "New" }).click();
    await page.getByRole("menuitem", { name: "New folder" }).click();
    await untilFocused(page.getByRole("textbox"));
    await page.keyboard.type("Garden plans");
    await page.keyboard.press("Enter");
    await rowOf(page, "Garden plans").dblclick();
    await page.getByText("Nothing here yet").waitFor();
    expect(new URL(page.url()).pathname).toMatch(/^\/f\/\d+$/);
    await expect.poll(() => page.title()).toBe("Garden plans · Holdfast");
    await page.getByRole("navigation", { name: "Breadcrumb" }).getByRole("link", { name: "My files" }).click();
    await rowOf(page, "Garden plans").waitFor();
  });

  test("an existing folder name is reported in the dialog", async () => {
    const { page } = visitor;
    await page.getByRole("navigation", { name: "Places" }).getByRole("button", { name: "New" }).click();
    await page.getByRole("menuitem", { name: "New folder" }).click();
    await untilFocused(page.getByRole("textbox"));
    await page.keyboard.type("Design");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("already contains an item named").waitFor();
    await page.keyboard.press("Escape");
    expect((await childNames()).filter((name) => name === "Design")).toHaveLength(1);
  });

  test("renaming selects the name without its extension, and can be undone", async () => {
    const { page } = visitor;
    await rowOf(page, "budget.xlsx").click();
    await page.keyboard.press("F2");
    await page.keyboard.type("pl");
    // This Enter only confirms a word in an input method editor, as used for Japanese.
    await page.locator(":focus").dispatchEvent("keydown", { key: "Enter", isComposing: true });
    await page.keyboard.type("an");
    await page.keyboard.press("Enter");
    await rowOf(page, "plan.xlsx").waitFor();
    await expect.poll(childNames).toContain("plan.xlsx");
    await page.getByRole("button", { name: "Undo" }).click();
    await rowOf(page, "budget.xlsx").waitFor();
    await expect.poll(childNames).toContain("budget.xlsx");
  });

  test("moving to the trash can be undone with the Undo button or Ctrl+Z", async () => {
    const { page } = visitor;
    await rowOf(page, "cover letter.docx").click();
    await page.keyboard.press("Delete");
    await rowOf(page, "cover letter.docx").waitFor({ state: "detached" });
    await page.getByRole("button", { name: "Undo" }).click();
    await rowOf(page, "cover letter.docx").waitFor();
    await rowOf(page, "cover letter.docx").click();
    await page.keyboard.press("Delete");
    await rowOf(page, "cover letter.docx").waitFor({ state: "detached" });
    await page.keyboard.press("Control+z");
    await rowOf(page, "cover letter.docx").waitFor();
    await expect.poll(childNames).toContain("cover letter.docx");
  });

  test("a file can be moved by dragging it onto a folder or with the move dialog", async () => {
    const { page } = visitor;
    await page.setViewportSize({ width: 1280, height: 1100 });
    await rowOf(page, "todo.txt").getByRole("link").dragTo(rowOf(page, "Recipes"));
    await rowOf(page, "todo.txt").waitFor({ state: "detached" });
    await page.getByText("Moved todo.txt to Recipes").waitFor();
    await rowOf(page, "song idea.flac").click();
    await page.getByRole("button", { name: "Move to…" }).click();
    await page.getByRole("dialog").getByRole("treeitem", { name: "Music" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "New folder" }).click();
    await page.getByLabel("New folder in Music").fill("Ideas");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Move to Ideas" }).click();
    await rowOf(page, "song idea.flac").waitFor({ state: "detached" });
    await expect.poll(() => shown.names("/Recipes")).toEqual(["todo.txt"]);
    await expect.poll(() => shown.names("/Music/Ideas")).toEqual(["song idea.flac"]);
  });

  test("a file is downloaded byte for byte", async () => {
    const { page } = visitor;
    const bytes = Buffer.from("every byte counts, äöü");
    await shown.cluster.store("exact.txt", bytes);
    await rowOf(page, "exact.txt").click();
    const download = page.waitForEvent("download");
    await page.getByRole("toolbar").getByRole("button", { name: "Download" }).click();
    const path = await (await download).path();
    expect(await readFile(path)).toEqual(bytes);
  });
});
