import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { signIn as signInToEdge } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { collaborator, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import {
  goWithin,
  launchBrowser,
  mustSkipBrowser,
  openVisitor,
  rowOf,
  signInByCookie,
  untilFocused,
  type Visitor,
} from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

const steal = "document.documentElement.dataset.stolen='yes'";
const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30" onload="${steal}"><script>${steal}</script><rect width="40" height="30" fill="red"/></svg>`;
const pdf = `%PDF-1.7
1 0 obj << /Type /Catalog /Pages 2 0 R /OpenAction << /S /JavaScript /JS (${steal}) >> >> endobj
2 0 obj << /Type /Pages /Kids [3 0 R] /Count 1 >> endobj
3 0 obj << /Type /Page /Parent 2 0 R /MediaBox [0 0 72 72] >> endobj
trailer << /Root 1 0 R >>
%%EOF`;
const hostile = {
  "page.html": `<h1>Hello</h1><script>${steal}</script><img src="x" onerror="${steal}">`,
  "drawing.svg": svg,
  "paper.pdf": pdf,
  "readme.md": `---\ndraft: yes\n---\n# Title\n\n<script>${steal}</script><img src=x onerror="${steal}">\n\n[link](javascript:${steal})\n\n<style>body{display:none}</style>\n\n- [x] done`,
} as const;

/** More files than a browser downloads in parallel. */
const loose = Array.from({ length: 15 }, (_, number) => `loose ${number + 1}.txt`);

describe.skipIf(mustSkipBrowser("preview"))("the file viewer", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let browser: Browser;
  let visitor: Visitor;
  let folderId: bigint;

  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster();
    browser = await launchBrowser({ isWhole: true });
    const edge = await signInToEdge(cluster.origin, collaborator);
    const requestId = randomBytes(16).toString("hex");
    const { entry } = await edge.drive.createFolder({ requestId, name: "To look at" });
    folderId = entry?.entryId ?? 0n;
    const keep = async (name: string, text: string) => {
      const answer = await edge.put(name, Buffer.from(text), { parentId: folderId });
      expect(answer.status).toBe(201);
    };
    for (const name of loose) expect((await edge.put(name, Buffer.from(name))).status).toBe(201);
    for (const [name, text] of Object.entries(hostile)) await keep(name, text);
    await keep(
      "prices.csv",
      `Item;Price\n${Array.from({ length: 5000 }, (_, row) => `Lamp ${row};${row}.50`).join("\n")}`,
    );
    await keep("archive.7z", "7z");
    await keep("long.txt", "a line of words\n".repeat(100_000));
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
  });
  beforeEach(async () => {
    visitor = await openVisitor(browser, { url: cluster.origin });
    await signInByCookie(visitor, collaborator);
    await visitor.page.goto(`/f/${folderId}`);
    await rowOf(visitor.page, "readme.md").waitFor();
  });
  afterEach(async () => {
    await expect.poll(() => visitor.page.evaluate(() => document.documentElement.dataset["stolen"])).toBeUndefined();
    await visitor.leave();
  });

  async function open(page: Page, name: string) {
    await rowOf(page, name).dblclick();
    const dialog = page.getByRole("dialog", { name });
    await dialog.waitFor();
    return dialog;
  }

  test("HTML, SVG, PDF and Markdown files are shown without running their scripts", async () => {
    const { page } = visitor;
    const html = await open(page, "page.html");
    await html.getByText("<h1>").waitFor();
    await page.keyboard.press("Escape");
    const drawing = await open(page, "drawing.svg");
    await expect
      .poll(() => drawing.getByAltText("drawing.svg").evaluate((image: HTMLImageElement) => image.naturalWidth), {
        timeout: 30_000,
      })
      .toBe(40);
    await page.keyboard.press("Escape");
    const paper = await open(page, "paper.pdf");
    await paper.getByRole("group", { name: "Pages and zoom" }).waitFor();
    await page.keyboard.press("Escape");
    const readme = await open(page, "readme.md");
    await readme.getByRole("heading", { name: "Title" }).waitFor();
    await readme.locator("pre").getByText("draft: yes").waitFor();
    await expect.poll(() => readme.getByRole("checkbox").isChecked()).toBe(true);
    await expect.poll(() => readme.locator("script, style, [onerror], [href^='javascript']").count()).toBe(0);
    expect(await axeFindings(page)).toEqual([]);
  });

  test("Back closes the viewer, the arrow keys move through the folder, and a URL opens a file", async () => {
    const { page } = visitor;
    await open(page, "archive.7z");
    await page.getByText("This type of archive can’t be previewed").waitFor();
    await page.keyboard.press("ArrowRight");
    await page.getByRole("dialog", { name: "drawing.svg" }).waitFor();
    const address = page.url();
    expect(address).toMatch(/\?preview=\d+$/);
    await page.goBack();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await expect.poll(() => page.evaluate(() => document.activeElement?.getAttribute("data-name"))).toBe("drawing.svg");
    // A busy browser opens the viewer before it has loaded the toast area. Screen readers must still announce toasts.
    const script = await page.addInitScript(() => void (window.requestIdleCallback = () => 0));
    await page.goto(address);
    await script.dispose();
    await page.getByRole("dialog", { name: "drawing.svg" }).waitFor();
    await page.locator("[aria-live]:not([aria-hidden=true] *)").waitFor({ state: "attached" });
    await page.getByRole("button", { name: "Back to the list" }).click();
    const icon = await page.locator("link[rel=icon]").evaluate((link: HTMLLinkElement) => link.href);
    expect(icon).toBe(`${cluster.origin}/favicon.svg`);
    await rowOf(page, "readme.md").waitFor();
    expect(page.url()).not.toContain("preview");
  });

  test("the viewer can delete a file and show the next one, undo the deletion, and rename a file", async () => {
    const { page } = visitor;
    await open(page, "archive.7z");
    await page.keyboard.press("Delete");
    const next = page.getByRole("dialog", { name: "drawing.svg" });
    await next.waitFor();
    await page.getByRole("button", { name: "Undo" }).click();
    await next.getByRole("button", { name: "archive.7z" }).waitFor();
    await next.getByRole("button", { name: "More actions" }).click();
    await untilFocused(page.getByRole("menu"));
    await page.keyboard.press("Escape");
    await page.getByRole("menu").waitFor({ state: "detached" });
    await untilFocused(next.getByRole("button", { name: "More actions" }));
    expect(await axeFindings(page)).toEqual([]);
    for (const stem of ["easel", "drawing"]) {
      await page.keyboard.press("F2");
      await untilFocused(page.getByLabel("File name"));
      await page.keyboard.type(stem);
      await page.keyboard.press("Enter");
      await page.getByRole("dialog", { name: `${stem}.svg` }).waitFor();
    }
    await page.getByText("Renamed to drawing.svg").waitFor();
  });

  test("selected files and folders are downloaded as one zip", async () => {
    const { page } = visitor;
    await goWithin(page, "/");
    await rowOf(page, "To look at").click();
    await page.keyboard.press("Control+a");
    const arriving = page.waitForEvent("download");
    await page.getByRole("toolbar").getByRole("button", { name: "Download" }).click();
    expect((await arriving).suggestedFilename()).toBe("My files (16 items).zip");
    const zip = await readFile(await (await arriving).path());
    const end = zip.lastIndexOf(Buffer.from([0x50, 0x4b, 5, 6]));
    expect(zip.readUInt16LE(end + 10)).toBe(loose.length + 1 + Object.keys(hostile).length + 3);
    for (const name of [...loose, "To look at/long.txt"]) expect(zip.includes(name)).toBe(true);
  });

  test("a CSV file is shown as a table, and a long text file loads its first MiB and the rest on request", async () => {
    const { page } = visitor;
    const table = (await open(page, "prices.csv")).getByRole("table");
    await table.getByRole("cell", { name: "Lamp 0" }).waitFor();
    await expect.poll(() => table.getAttribute("aria-rowcount")).toBe("5001");
    await table.evaluate((element) => element.scrollTo(0, element.scrollHeight));
    await table.getByRole("cell", { name: "Lamp 4999" }).waitFor();
    await page.keyboard.press("Escape");
    const text = (await open(page, "long.txt")).getByRole("region", { name: "long.txt" });
    const length = () => text.evaluate((element) => element.textContent.length);
    await expect.poll(length, { timeout: 30_000 }).toBeGreaterThan(1_000_000);
    await expect.poll(length).toBeLessThan(1_100_000);
    await text.getByRole("button", { name: "Show more" }).click();
    await expect.poll(length, { timeout: 30_000 }).toBe(1_600_000);
  });
});
