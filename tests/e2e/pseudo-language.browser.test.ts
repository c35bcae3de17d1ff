import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import type { Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { toPseudoLanguage } from "../../packages/i18n/src/tooling/index.ts";
import { goWithin, mustSkipBrowser, rowOf } from "./src/browser.ts";
import { buildPage } from "./src/built-page.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { findTextFaults } from "./src/text-faults.ts";

const phone = { width: 390, height: 844 };

/** Product names, key names, sample data that is not listed in a folder, and the name of the time zone. */
const names = [
  "Holdfast WebDAV PDF URL UTF Chrome Linux Windows macOS Android iPhone iPad Finder",
  "Ctrl Shift Alt Enter Del Esc",
  "Ada test Old drafts",
  Intl.DateTimeFormat().resolvedOptions().timeZone,
];
/** The browser formats dates and lists in English, because the pseudo-language replaces only the messages. */
const calendarWords = Array.from({ length: 366 }, (_, day) => new Date(2028, 0, day)).flatMap((date) =>
  (["full", "medium"] as const).map((dateStyle) => date.toLocaleDateString("en-GB", { dateStyle })),
);

/** Matches a label that starts with these English words, in the pseudo-language. */
function label(english: string): RegExp {
  const pseudo = toPseudoLanguage(english) as string;
  return new RegExp(`^\\${pseudo.slice(0, -1)}`);
}

/**
 * Serves the activity feed in the pseudo-language, which the gateway does not support. The handler requests the feed in
 * German as well, and converts only the texts that differ. A text that the gateway fails to translate therefore stays
 * in English and is reported.
 */
async function serveActivityInPseudoLanguage(route: Route): Promise<void> {
  const { output } = ActivityService.method.listActivity;
  const fetchIn = async (language: string) => {
    const response = await route.fetch({ headers: { ...route.request().headers(), "accept-language": language } });
    return fromBinary(output, await response.body());
  };
  const [english, german] = await Promise.all([fetchIn("en"), fetchIn("de")]);
  for (const [index, line] of english.lines.entries())
    for (const part of ["who", "text"] as const)
      if (line[part] !== german.lines[index]?.[part]) line[part] = toPseudoLanguage(line[part]) as string;
  await route.fulfill({ contentType: "application/proto", body: Buffer.from(toBinary(output, english)) });
}

describe.skipIf(mustSkipBrowser("pseudo-language"))(
  "on a phone, text that is 40% longer is complete and translated",
  () => {
    let webDirectory: string;
    let shown: ClusterPage;
    let page: Page;
    let allowedWords: readonly string[];

    const namesBelow = async (path: string): Promise<readonly string[]> => {
      const children = await shown.names(path || "/");
      const folders = children.filter((name) => !name.includes("."));
      return [...children, ...(await Promise.all(folders.map((name) => namesBelow(`${path}/${name}`)))).flat()];
    };

    beforeAll(async () => {
      webDirectory = await mkdtemp(join(tmpdir(), "holdfast-pseudo-"));
      await buildPage(["--outDir", webDirectory], { HOLDFAST_PSEUDO_LANGUAGE: "1" });
      shown = await startClusterPage({ webDirectory });
      const texts = [...names, "and", ...calendarWords, ...(await namesBelow(""))];
      allowedWords = [
        ...new Set(
          texts
            .join(" ")
            .toLowerCase()
            .split(/[^a-z]+/),
        ),
      ];
      ({ page } = await shown.enter(phone));
      await page.route("**/ListActivity", serveActivityInPseudoLanguage);
    }, 300_000);
    afterAll(async () => {
      await shown.stop();
      await rm(webDirectory, { recursive: true });
    });

    /** Waits until the page has loaded its content, then checks all text. */
    const expectNoFaults = async (checked = page) => {
      let previous = "";
      const isSettled = async () => previous === (previous = await checked.locator("body").innerText());
      await expect.poll(isSettled, { interval: 500 }).toBe(true);
      expect.soft(await findTextFaults(checked, allowedWords)).toEqual([]);
    };
    const choose = (english: string) =>
      page
        .getByRole("menuitem", { name: label(english) })
        .first()
        .click();
    const openMenuOf = async (name: string) => {
      await page.goto("/");
      await rowOf(page, name).click({ button: "right" });
      await page.getByRole("menu").waitFor();
    };

    test.for(["/signin", "/forgotten"])("%s", async (path) => {
      const visitor = await shown.visit(phone);
      await visitor.page.goto(path);
      await visitor.page.getByRole("heading").first().waitFor();
      await expectNoFaults(visitor.page);
      await visitor.leave();
    });

    const listPages = ["/recent", "/", "/starred", "/teams", "/shared", "/shared-by-me", "/trash", "/search?q=design"];
    test.for([...listPages, "/storage", "/profile", "/security", "/connect", "/nowhere"])("%s", async (path) => {
      const shownText = () => page.getByRole("main").innerText();
      const previousText = await shownText();
      await goWithin(page, path);
      await expect.poll(shownText).not.toBe(previousText);
      await expectNoFaults();
    });

    test.for(["Open the menu", "Account", "Notifications", "New"])("the panel of the button %s", async (button) => {
      await page.goto("/");
      await page
        .getByRole("button", { name: label(button) })
        .last()
        .click();
      await expectNoFaults();
    });

    test.for(["Rename", "Move", "Copy to", "Share", "Show details"])("the action %s on a folder", async (action) => {
      await openMenuOf("Design");
      await expectNoFaults();
      if (action === "Copy to") await choose("More");
      await choose(action);
      await expectNoFaults();
    });

    test("History, the Rewind dialog, its result and the list of rewinds", async () => {
      const press = (english: string) =>
        page
          .getByRole("button", { name: label(english) })
          .last()
          .click();
      const atMs = shown.cluster.process.clock.wallMs();
      await shown.cluster.put("notes.md", Buffer.from("1"), { conflict: "replace" });
      for (const search of ["", "?at=1", `?at=${atMs}`]) {
        await page.goto(`/history/0${search}`);
        await page.getByRole("slider").waitFor();
        await expectNoFaults();
      }
      await press("Rewind to this time");
      await page.getByRole("radio").last().check();
      await page.locator("summary").click();
      await expectNoFaults();
      await press("Rewind");
      await page.getByRole("button", { name: label("Undo") }).waitFor();
      await expectNoFaults();
      await press("Close");
      await press("Recent rewinds");
      await expectNoFaults();
    });

    test("the keyboard shortcuts", async () => {
      await page.goto("/");
      await page.getByRole("grid").press("?");
      await page.getByRole("dialog").waitFor();
      await expectNoFaults();
    });

    test("the search panel of the editor for long texts", async () => {
      const entryId = await shown.cluster.store("1.txt", Buffer.from("1234567\n".repeat(20_000)));
      await page.goto(`/?preview=${entryId}`);
      await page.getByRole("button", { name: label("Edit") }).click();
      await page.locator(".cm-content").press("Control+f");
      await page.locator(".cm-search").waitFor();
      await expectNoFaults();
    });

    test("the settings and the page of a public link", async () => {
      await openMenuOf("Design");
      await choose("Share");
      const dialog = page.getByRole("dialog");
      await dialog.getByRole("button", { name: label("Link access") }).click();
      await page.getByRole("menuitemradio").last().click();
      const url = await dialog.locator("input[value*='/s/']").first().inputValue();
      await expectNoFaults();
      const visitor = await shown.visit(phone);
      await visitor.page.goto(url);
      await rowOf(visitor.page, must((await shown.names("/Design"))[0], "the folder has items")).waitFor();
      await expectNoFaults(visitor.page);
    });
  },
);
