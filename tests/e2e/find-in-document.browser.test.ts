import { rm } from "node:fs/promises";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { prepareSearch } from "../../packages/gateway/src/testing/searching-gateway.ts";
import { openThumbnailsForTest } from "../../packages/previews/src/testing/thumbnails-for-test.ts";
import { axeFindings } from "./src/accessibility.ts";
import { mustSkipBrowser, rowOf } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { makeLink } from "./src/links.ts";
import { letterDocx, pricesXlsx, talkPptx, textPdf } from "./src/sample-documents.ts";

const filler = Array.from({ length: 36 }, (_, line) => `Line ${line} of a long handbook about paper, ink and type.`);
const endings: Readonly<Record<number, readonly string[]>> = {
  3: ["A kickstart for apprentices."],
  200: ["We print the tart recipes by letter-", "press in the front of\\256ce."],
  240: ["The letterpress is oiled on Fridays."],
};
const handbook = textPdf(Array.from({ length: 261 }, (_, index) => [...filler, ...(endings[index + 1] ?? [])]));

const countOf = (page: Page) => page.getByRole("search", { name: "Find in document" }).getByRole("status").innerText();
const fieldOf = (page: Page) => page.getByRole("textbox", { name: "Find in document" });
const frameOf = (page: Page) => page.frameLocator("iframe:not([inert])");

/** Returns the highlighted text of the selected match, if it is on the screen. */
const shownMatch = (page: Page) =>
  frameOf(page)
    .locator(".highlight.selected")
    .evaluateAll((parts) =>
      parts
        .filter((part) => part.getBoundingClientRect().top > 0 && part.getBoundingClientRect().bottom < innerHeight)
        .map(({ textContent }) => textContent)
        .join(""),
    );

describe.skipIf(mustSkipBrowser("find in document"))("finding text in a document", () => {
  let shown: ClusterPage;
  let search: Awaited<ReturnType<typeof prepareSearch>>;
  let thumbnails: Awaited<ReturnType<typeof openThumbnailsForTest>>;
  const patiently = { timeout: 60_000 };

  beforeAll(async () => {
    [search, thumbnails] = await Promise.all([prepareSearch(), openThumbnailsForTest()]);
    shown = await startClusterPage({ ...search.deps, thumbnails });
    const files = {
      "a.pdf": handbook,
      "b.pdf": textPdf([[]]),
      "c.docx": letterDocx,
      "d.pptx": talkPptx,
      "e.xlsx": pricesXlsx,
    };
    for (const [name, bytes] of Object.entries(files)) await shown.cluster.store(name, bytes);
  });
  afterAll(async () => {
    await shown.stop();
    await thumbnails.stop();
    await rm(search.directory, { recursive: true });
  });

  test("a search result opens at its match, and Ctrl+F searches all 261 pages", async () => {
    const { page, problems, leave } = await shown.enter({ path: "/search?q=tart" });
    await rowOf(page, "a.pdf").dblclick(patiently);
    // "kickstart" on page 3 contains the letters too, but it is not the word that the search found.
    await expect.poll(() => countOf(page), patiently).toBe("2 of 2");
    await expect.poll(() => shownMatch(page)).toBe("tart");
    await frameOf(page).getByText("recipes").click();
    await page.keyboard.press("Control+f");
    await fieldOf(page).and(page.locator(":focus")).waitFor();
    await page.keyboard.type("letterpress");
    await expect.poll(() => countOf(page)).toBe("1 of 2");
    await expect.poll(() => shownMatch(page)).toBe("letter-press");
    await page.keyboard.press("Enter");
    await expect.poll(() => shownMatch(page)).toBe("letterpress");
    await page.keyboard.press("Shift+Enter");
    await expect.poll(() => countOf(page)).toBe("1 of 2");
    await fieldOf(page).fill("FRONT óffice");
    await expect.poll(() => shownMatch(page)).toMatch(/^front of.+ce$/);
    expect(await axeFindings(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await expect.poll(() => shownMatch(page)).toBe("");
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(problems).toEqual([]);
    await leave();
  });

  test("a scan is reported as having no text, and Office files can be searched", async () => {
    const { page, problems, leave } = await shown.enter();
    const answers = [
      ["b.pdf", "lamp", "No matches"],
      ["c.docx", "shop", "1 of 1"],
      ["d.pptx", "welcome", "1 of 1"],
      ["e.xlsx", "lamp", "1 of 1"],
    ];
    for (const [name = "", text = "", count] of answers) {
      await page.goto(`/?preview=${(await shown.find(`/${name}`))?.entryId}`);
      await page.getByRole("button", { name: "Find in document" }).click(patiently);
      await page.keyboard.type(text);
      await expect.poll(() => countOf(page), patiently).toBe(count);
      if (name === "b.pdf") await page.getByText("This document contains no searchable text.").waitFor();
    }
    expect(problems).toEqual([]);
    await leave();
  });

  test("a visitor of a public link can search on a phone", async () => {
    const owner = await shown.enter();
    const { pathname } = await makeLink(owner.page, "a.pdf");
    const { page } = await shown.visit({ width: 390, theme: "dark" });
    await page.goto(pathname);
    await page.getByRole("button", { name: "Find in document" }).click(patiently);
    await page.keyboard.type("oiled");
    await expect.poll(() => countOf(page), patiently).toBe("1 of 1");
    await expect.poll(() => shownMatch(page)).toBe("oiled");
    expect(await axeFindings(page)).toEqual([]);
  });
});
