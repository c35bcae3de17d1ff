import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { Requester } from "../../packages/gateway/src/fs/requester.ts";
import { defaultLanguage, languages } from "../../packages/i18n/src/languages.ts";
import { readTranslations } from "../../packages/i18n/src/node/catalogues.ts";
import { axeFindings, axeFindingsInBothThemes } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf, signIn, untilFocused } from "./src/browser.ts";
import { distFolder, scriptThatExports } from "./src/built-page.ts";
import {
  collaborator as collaboratorAccount,
  seedAccount,
  startClusterPage,
  type ClusterPage,
} from "./src/cluster-page.ts";
import { makeLink } from "./src/links.ts";

/** Maximum size of the compressed JavaScript for the first view, and of the styles. */
const driveScriptMaxBytes = 180_000;
const styleMaxBytes = 20_000;

describe.skipIf(mustSkipBrowser("page"))("the web app as a whole", () => {
  let shown: ClusterPage;
  beforeAll(async () => {
    shown = await startClusterPage();
  });
  afterAll(() => shown.stop());

  test("visitors are sent to sign-in and then back to the requested page", async () => {
    const { page, problems, leave } = await shown.visit();
    await page.goto("/trash");
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await page.getByLabel("E-mail").fill(seedAccount.email);
    await page.getByLabel("Password").fill("wrong");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("alert").getByText("The e-mail address or password is incorrect.").waitFor();
    await page.getByLabel("Password").fill(seedAccount.password);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("heading", { name: "Trash" }).waitFor();
    expect(problems).toEqual([]);
    await leave();
  });

  test("the language that a user chooses also applies when they sign in with another browser", async () => {
    const first = await shown.enter({ account: collaboratorAccount, path: "/profile" });
    const choose = async (language: string, shownLanguage: string) => {
      const form = first.page.locator("form:has(select)");
      await form.getByRole("combobox").selectOption(language);
      await form.getByRole("button").click();
      await first.page.locator(`html[lang=${shownLanguage}]`).waitFor();
    };
    await choose("de", "de");
    const second = await shown.visit();
    await signIn(second.page, collaboratorAccount);
    await second.page.locator("html[lang=de]").waitFor();
    await choose("", "en");
    await Promise.all([first.leave(), second.leave()]);
  });

  test("signing in never redirects to another site", async () => {
    const { page, leave } = await shown.visit();
    await page.goto("/signin?next=//evil.example/");
    await page.getByLabel("E-mail").fill(seedAccount.email);
    await page.getByLabel("Password").fill(seedAccount.password);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("grid").waitFor();
    expect(new URL(page.url()).origin).toBe(shown.cluster.origin);
    await leave();
  });

  test("signing out ends the session, and a session that was ended elsewhere leads to the sign-in page", async () => {
    const { page, leave } = await shown.enter();
    await page.getByRole("button", { name: /^Account/ }).click();
    await page.getByRole("menuitem", { name: /^Sign out/ }).click();
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await page.goto("/");
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await signIn(page, seedAccount);
    await shown.endOtherSessions();
    // The change feed may already have reported the end of the session, in which case the row no longer exists.
    await page.evaluate(() => {
      document.querySelector('[data-name="Design"]')?.dispatchEvent(new MouseEvent("dblclick", { bubbles: true }));
    });
    await page.getByText("You have been signed out").waitFor();
    await leave();
  });

  test("an unknown URL shows an error page, and the profile name appears in the account menu", async () => {
    const { page, leave } = await shown.enter({ account: collaboratorAccount, path: "/no/such/page" });
    await page.getByRole("heading", { name: "Page not found" }).waitFor();
    const account = page.getByRole("button", { name: /^Account/ });
    await account.click();
    await page.getByRole("menuitem", { name: "Profile" }).click();
    await page.getByLabel("Your name").fill("Mirte van Terpstra");
    await page.getByRole("button", { name: "Save" }).click();
    await expect.poll(() => account.getAttribute("data-initials")).toBe("MT");
    expect(await axeFindings(page)).toEqual([]);
    await account.click();
    await page.getByRole("menu").getByText("Mirte van Terpstra").waitFor();
    await leave();
  });

  test("an invalid setup link shows an error message", async () => {
    const { page, leave } = await shown.visit();
    await page.goto("/setup");
    await page.getByText("open the setup link").waitFor();
    await page.goto("/setup?token=wrong");
    await page.getByLabel("E-mail").fill("first@example.org");
    await page.getByLabel("Password").fill("a long pass phrase");
    await page.getByRole("button", { name: "Create account" }).click();
    await page.getByRole("alert").getByText("This setup link is not valid").waitFor();
    await leave();
  });

  test("an unreachable server is reported and retried", async () => {
    const { page, leave } = await shown.visit();
    await page.goto("/signin");
    await page.route(/WhoAmI$/, (route) => route.abort());
    await page.goto("/admin");
    await page.getByText("Check that Holdfast is running on the machines").waitFor();
    await page.goto("/");
    await page.getByText("The server cannot be reached").waitFor();
    await Promise.all([page.waitForRequest(/WhoAmI$/), page.getByRole("button", { name: "Try again" }).click()]);
    await page.unroute(/WhoAmI$/);
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await leave();
  });

  // Only the soak runs this, because admin.browser.test.ts already covers a node that goes offline and returns.
  if (inject("isSoak"))
    test("the admin page shows masters and nodes live", async () => {
      const { page, problems, leave } = await shown.enter();
      await page.getByRole("link", { name: "Admin" }).click();
      await page.getByRole("region", { name: "Machines" }).getByText("Leader").waitFor();
      const node = page.locator("[data-node='node-3']");
      await node.getByText(/^online$/).waitFor();
      await page
        .getByRole("banner")
        .getByText(/^Updated /)
        .waitFor();
      const { machine } = shown.cluster.cluster.nodes[2] ?? {};
      machine?.pause();
      await node.getByText(/^offline since/).waitFor();
      await page.getByRole("heading", { level: 1, name: /^node-3 is offline, / }).waitFor();
      await page.locator("[data-problem=machine_away]:first-child").waitFor();
      machine?.resume();
      await node.getByText(/^online$/).waitFor();
      expect(problems).toEqual([]);
      await leave();
    });

  test("a new share creates a notification, which leads to the folder and its live activity", async () => {
    const { cluster } = shown;
    const { page, problems, leave } = await shown.enter({ account: collaboratorAccount, path: "/" });
    const bell = (name: string) => page.getByRole("button", { name, exact: true });
    await bell("Notifications").waitFor();
    const entryId = await shown.makeFolder("Minutes", (await shown.find("/Invoices"))?.entryId);
    const asOwner = () => new Requester(cluster.masters, cluster.caller, cluster.scope());
    await asOwner().execute("setShares", { entryId, granteeNames: [collaboratorAccount.email], role: Role.VIEWER });
    await bell("Notifications, 1 unread").click();
    await page.getByRole("link", { name: "shared “Minutes” with you" }).click();
    await bell("Notifications").waitFor();
    // File lists ignore keys while any element with the dialog role exists, even a hidden one.
    await page.locator("[role=dialog]").waitFor({ state: "detached" });
    await page.getByRole("button", { name: "Show details" }).click();
    await page.getByRole("tab", { name: "Activity" }).click();
    const lines = page.getByRole("region", { name: "Activity" });
    await lines.getByText("shared “Minutes”").waitFor();
    await shown.makeFolder("March", entryId);
    await lines.getByText("created the folder “March”").waitFor();
    expect(problems).toEqual([]);
    await leave();
    await asOwner().execute("purgeEntry", { entryId });
  });

  test("the keyboard alone can sign in, open, select, rename, delete, undo, use a menu, move and search", async () => {
    const { page, problems, leave } = await shown.visit({ hasMotion: true });
    await page.goto("/signin");
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await untilFocused(page.getByLabel("E-mail"));
    await page.keyboard.type(seedAccount.email);
    await page.keyboard.press("Tab");
    await page.keyboard.type(seedAccount.password);
    await page.keyboard.press("Enter");
    await page.getByRole("grid").waitFor();
    const focusedName = () => page.evaluate(() => document.activeElement?.getAttribute("data-name") ?? "");
    await expect.poll(focusedName).toBe("Contracts");
    await page.keyboard.press("Home");
    // Unlike `keyboard.type`, a person does not wait for the page between two letters.
    const typeQuickly = (word: string) => Promise.all(word.split("").map((letter) => page.keyboard.press(letter)));
    // The page becomes busy in the middle of the word.
    await page.evaluate(`addEventListener("keydown", ({ code }) => {
      for (const endMs = Date.now() + 650; code === "KeyS" && Date.now() < endMs; );
    }, true)`);
    await typeQuickly("desi");
    await expect.poll(focusedName).toBe("Design");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "Design" }).waitFor();
    for (const name of ["2026", "Drafts"]) {
      await expect.poll(focusedName).toBe(name);
      await page.keyboard.press("Enter");
    }
    await page.getByText("Nothing here yet").waitFor();
    await untilFocused(page.getByRole("grid"));
    for (const name of ["Drafts", "2026", "Design"]) {
      await page.keyboard.press("Alt+ArrowUp");
      await expect.poll(focusedName).toBe(name);
    }
    await page.keyboard.press("End");
    await expect.poll(focusedName).toBe("todo.txt");
    await page.keyboard.press("Shift+ArrowUp");
    await page.getByText("2 selected").first().waitFor();
    await page.keyboard.press("Escape");
    await page.keyboard.press("End");
    await page.keyboard.press("F2");
    await page.keyboard.type("done");
    await page.keyboard.press("Enter");
    await expect.poll(focusedName).toBe("done.txt");
    await page.keyboard.press("Delete");
    await rowOf(page, "done.txt").waitFor({ state: "detached" });
    await expect.poll(focusedName).not.toBe("");
    await page.keyboard.press("Control+z");
    await rowOf(page, "done.txt").waitFor();
    await page.keyboard.press("Shift+F10");
    await page.getByRole("menu").waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("menu").waitFor({ state: "detached" });
    await expect.poll(focusedName).not.toBe("");

    await page.keyboard.press("/");
    await page.keyboard.type("done.txt");
    await page.getByRole("grid", { name: "Results" }).and(page.locator("[aria-busy=false]")).waitFor();
    await rowOf(page, "done.txt").waitFor();
    await page.keyboard.press("Enter");
    await expect.poll(focusedName).toBe("done.txt");
    await page.keyboard.press("Shift+F10");
    await untilFocused(page.getByRole("menu"));
    await typeQuickly("mo");
    await untilFocused(page.getByRole("menuitem", { name: "Move to…" }));
    await page.keyboard.press("Enter");
    await untilFocused(page.getByLabel("Search folders"));
    await page.keyboard.type("draft");
    await page.getByRole("button", { name: "Drafts Design › 2026" }).waitFor();
    await page.keyboard.press("Enter");
    await untilFocused(page.getByRole("button", { name: "Move to Drafts" }));
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.keyboard.press("Enter");
    await expect.poll(() => shown.names("/Design/2026/Drafts")).toEqual(["done.txt"]);
    await expect.poll(focusedName).toBe("done.txt");
    await page.keyboard.press("Escape");
    await page.keyboard.press("Escape");
    await untilFocused(page.getByRole("grid", { name: "My files" }));
    await page.keyboard.press("?");
    await untilFocused(page.getByRole("dialog", { name: "Keyboard shortcuts" }));
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    expect(problems).toEqual([]);
    await leave();
  });

  test("there are no accessibility violations in the light or the dark theme", async () => {
    const { page, leave } = await shown.visit();
    await page.goto("/signin");
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await signIn(page, seedAccount);
    await rowOf(page, "notes.md").click();
    await page.getByRole("button", { name: "Show details" }).click();
    await page.getByRole("complementary", { name: "Details" }).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await page.getByRole("navigation", { name: "Places" }).getByRole("button", { name: "New" }).click();
    await page.getByRole("menuitem", { name: "New folder" }).waitFor();
    expect(await axeFindingsInBothThemes(page, "[role=menu]")).toEqual([]);
    await page.getByRole("menuitem", { name: "New folder" }).click();
    await page.getByRole("dialog").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await goWithin(page, "/trash");
    await page.getByRole("heading", { name: "Trash" }).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await goWithin(page, "/admin");
    await page.getByRole("region", { name: "Capacity" }).waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await leave();
  });

  test("at 360 px nothing overflows horizontally, the sidebar is a drawer, and a tap opens a folder", async () => {
    const { page, problems, leave } = await shown.enter({ width: 360, height: 740, isTouch: true });
    const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    await expect.poll(overflow).toBeLessThanOrEqual(0);
    await expect.poll(() => rowOf(page, "notes.md").evaluate((row) => row.getBoundingClientRect().height)).toBe(60);
    await rowOf(page, "Design").tap();
    await page.getByRole("heading", { name: "Design" }).waitFor();
    await page.getByRole("button", { name: "Open the menu" }).tap();
    await page.getByRole("navigation", { name: "Places" }).getByRole("link", { name: "Trash" }).tap();
    await page.getByRole("heading", { name: "Trash" }).waitFor();
    await expect.poll(overflow).toBeLessThanOrEqual(0);
    await goWithin(page, "/admin");
    await page.getByRole("region", { name: "Capacity" }).waitFor();
    await expect.poll(overflow).toBeLessThanOrEqual(0);
    expect(problems).toEqual([]);
    await leave();
  });

  test("the chosen theme is applied before the first paint on the next visit", async () => {
    const { page, leave } = await shown.enter({ theme: "light" });
    await page.getByRole("button", { name: "Theme" }).click();
    await page.getByRole("menuitem", { name: "Dark" }).click();
    await expect
      .poll(() => page.evaluate(() => getComputedStyle(document.body).backgroundColor))
      .toBe("rgb(20, 21, 23)");
    await page.route("**/assets/*.js", (route) => route.abort());
    await page.reload();
    await expect
      .poll(() => page.evaluate(() => getComputedStyle(document.body).backgroundColor))
      .toBe("rgb(20, 21, 23)");
    await leave();
  });

  test("a German browser gets German text and number formats, and loads no other language", async () => {
    const { page, problems, leave } = await shown.enter({ locale: "de-DE" });
    const trash = readTranslations("de", "web").get("Trash") ?? "Trash";
    await page.getByRole("link", { name: trash, exact: true }).waitFor();
    await page
      .getByRole("grid")
      .getByText(/\d,\d [kM]B/)
      .filter({ visible: true })
      .first()
      .waitFor();
    const urls = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
    expect(urls.filter((url) => /\/assets\/(?!de\/)/.test(url))).toEqual([]);
    expect(problems).toEqual([]);
    await leave();
  });

  test("Try again recovers when an upgrade has removed the script of a dialog", async () => {
    const { context, page } = await shown.enter();
    // Only this script is removed, because the page is still loading other parts of itself in the background.
    await page.route(`**/assets/${await scriptThatExports("ShareDialog")}`, (route) => route.fulfill({ status: 404 }));
    await rowOf(page, "Design").click({ button: "right" });
    await page.getByRole("menuitem", { name: /^Share/ }).click();
    const retry = page.getByRole("button", { name: "Try again" });
    await retry.waitFor();
    await page.unrouteAll();
    await retry.click();
    await page.getByRole("grid").waitFor();
    await context.close();
  });

  test("a command whose script an upgrade has removed asks the user to reload", async () => {
    const { context, page } = await shown.enter();
    await page.route("**/assets/*.js", async (route) => {
      const response = await route.fetch();
      await route.fulfill((await response.text()).includes("extractHere") ? { status: 404 } : { response });
    });
    await rowOf(page, "project-backup.tar.gz").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Extract here" }).click();
    await page.getByRole("alert").getByText("Reload the page.").waitFor();
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await context.close();
  });

  test("Try again recovers when an upgrade has removed a script of a link's page", async () => {
    const { context, page } = await shown.enter();
    const link = await makeLink(page, "notes.md");
    await page.route(`**/assets/${await scriptThatExports("SharedFile")}`, (route) => route.fulfill({ status: 404 }));
    await page.goto(link.href);
    const retry = page.getByRole("button", { name: "Try again" });
    await retry.waitFor();
    await page.unrouteAll();
    await retry.click();
    await page.getByRole("heading", { name: "notes.md" }).waitFor();
    await context.close();
  });

  const htmlFiles = ["index", "link"].flatMap((name) =>
    languages.map((language) => (language === defaultLanguage ? `${name}.html` : `${name}.${language}.html`)),
  );
  test.for(htmlFiles)("the first view of %s stays within its budget", async (name) => {
    const download = async (path: string) => (await fetch(shown.cluster.origin + path)).arrayBuffer();
    const html = await readFile(join(distFolder, name), "utf8");
    const sizes = { js: 0, css: 0 };
    for (const match of html.matchAll(/(?:src|href)="(\/[^"]+\.(js|css))"/g))
      sizes[match[2] as "js" | "css"] += gzipSync(await download(match[1] ?? "")).length;
    expect(sizes.js).toBeGreaterThan(100_000);
    expect(sizes.js).toBeLessThanOrEqual(driveScriptMaxBytes);
    expect(sizes.css).toBeLessThanOrEqual(styleMaxBytes);
    expect(html).not.toMatch(/fonts\.|\.woff/);
  });
});
