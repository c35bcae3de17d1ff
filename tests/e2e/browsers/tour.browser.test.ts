import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Key, type WebDriver } from "selenium-webdriver";
import { Command } from "selenium-webdriver/lib/command.js";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { seedAccount, startPageCluster } from "../../../packages/web/dev/cluster.ts";
import { ensureBuiltPage } from "../src/built-page.ts";
import { pricesXlsx, textPdf } from "../src/sample-documents.ts";
import { wordDocument, wordText } from "../src/word-documents.ts";
import { click, find, firefox, launch, mustSkipEngine, oldestFirefox, Screen, webkit } from "./engines.ts";

const row = (name: string) => `[role=row][data-name="${name}"]`;

/** A script for webkit-chooser.py, which signs in, opens the New menu or chooses "Upload files", whichever is next. */
const nextStepToChooser = `{
  const named = (selector, text) => [...document.querySelectorAll(selector)].find((it) => it.textContent.includes(text));
  if (document.querySelector("input[type=password]"))
    window.signIn ??= fetch("/holdfast.drive.v1.SessionService/SignIn", {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: '${JSON.stringify(seedAccount)}',
    }).then(() => location.assign("/"));
  else if (document.querySelector("[role=row][data-name]"))
    (named("[role=menuitem]", "Upload files") ?? named("nav button:not([aria-expanded=true])", "New"))?.click();
}`;

for (const engine of [firefox, oldestFirefox, webkit])
  describe.skipIf(mustSkipEngine(engine))(`the main tasks in ${engine.name}`, () => {
    let cluster: Awaited<ReturnType<typeof startPageCluster>>;
    let screen: Screen;
    let session: WebDriver;
    let letterId: string;

    beforeAll(async () => {
      await ensureBuiltPage();
      screen = await Screen.open();
      cluster = await startPageCluster();
      session = await launch(engine, screen);
      await cluster.store("a.pdf", textPdf([["The ferry leaves at nine"]]));
      await cluster.store("a.xlsx", pricesXlsx);
      letterId = await cluster.store("a.docx", wordDocument());
      await session.get(cluster.origin);
      await (await find(session, "input[name=email]")).sendKeys(seedAccount.email);
      await (await find(session, "input[type=password]")).sendKeys(seedAccount.password, Key.ENTER);
      await find(session, row("Design"));
    });
    afterAll(async () => {
      await screen.close();
      await cluster.stop();
    });

    const press = (...keys: string[]) =>
      session
        .actions()
        .sendKeys(...keys)
        .perform();
    const read = async (entryId: string) => Buffer.from(await (await cluster.get(entryId)).arrayBuffer());
    const backgroundOf = async (selector: string) =>
      session.executeScript<string>(
        "return getComputedStyle(arguments[0]).backgroundColor",
        await find(session, selector),
      );

    async function open(name: string): Promise<void> {
      await click(session, row(name));
      await press(Key.ENTER);
    }

    async function inFrame(steps: () => Promise<unknown>): Promise<void> {
      await session.switchTo().frame(await find(session, "iframe:not([inert])"));
      await steps().finally(() => session.switchTo().defaultContent());
    }

    async function closeDialog(): Promise<void> {
      await press(Key.ESCAPE);
      await expect.poll(() => session.findElements({ css: "[role=dialog]" })).toEqual([]);
    }

    /** Waits for the step back in the history, because Firefox's driver can take it for the end of the next navigation. */
    async function goBackToList(): Promise<void> {
      await click(session, "[role=dialog] button[aria-label='Back to the list']");
      await expect.poll(() => session.getCurrentUrl()).not.toContain("preview=");
    }

    test("the page has its colours, and only an old browser loads the fallbacks", async () => {
      expect(await backgroundOf("body")).toBe("rgb(247, 247, 245)");
      expect(await session.findElements({ css: "script#fallbacks" })).toHaveLength(engine === oldestFirefox ? 1 : 0);
    });

    test("a file is uploaded through the file chooser, and appears without a reload", async () => {
      const path = join(screen.home, "a.txt");
      await writeFile(path, "Chosen by hand");
      if (engine.kind === "firefox") {
        await click(session, "nav button", "New");
        await click(session, "[role=menuitem]", "Upload files");
        await screen.answerChooser(path);
      } else {
        const second = await Screen.open();
        onTestFinished(() => second.close());
        const chooser = join(import.meta.dirname, "webkit-chooser.py");
        second.start("/usr/bin/python3", [chooser, cluster.origin, nextStepToChooser, path]);
      }
      await open("a.txt");
      await find(session, "[role=dialog]", "Chosen by hand");
      await closeDialog();
    });

    test("a folder is created, and the notifications open and close", async () => {
      await click(session, "nav button", "New");
      await click(session, "[role=menuitem]", "New folder");
      await find(session, "input:focus");
      await press("Garden", Key.ENTER);
      await find(session, row("Garden"));
      await click(session, "button[aria-label^=Notifications]");
      await find(session, "[role=dialog]:focus", "No notifications yet");
      await closeDialog();
    });

    test("a PDF is drawn and searched", async () => {
      await open("a.pdf");
      await inFrame(async () => {
        const text = await find(session, ".textLayer", "The ferry");
        expect((await text.getRect()).height).toBeGreaterThan(500);
      });
      await click(session, "[role=dialog] button[aria-label^=Find]");
      await find(session, "input:focus");
      await press("ferry");
      await inFrame(() => find(session, ".highlight", "ferry"));
      await goBackToList();
    });

    // WebKit's driver cannot print.
    if (engine.kind === "firefox")
      test("a PDF of two pages is printed on two sheets", async () => {
        const entryId = await cluster.store("b.pdf", textPdf([["One"], ["Two"]]));
        await session.get(`${cluster.origin}/?preview=${entryId}`);
        await find(session, "iframe:not([inert])");
        await session.executeScript("window.print = () => document.body.setAttribute('data-printed', '')");
        await click(session, "[role=dialog] button[aria-label=Print]");
        await find(session, "body[data-printed]");
        const printed = await session.execute(
          new Command("printPage").setParameters({ page: { width: 21, height: 29.7 } }),
        );
        await session.get(cluster.origin);
        await cluster.store("c.pdf", Buffer.from(String(printed), "base64"));
        await open("c.pdf");
        await find(session, "[role=dialog]", "of 2");
        await closeDialog();
      });

    // The editor takes longer to start than all other steps together, so only the soak runs this.
    if (inject("isSoak"))
      test("a Word document is edited and saved", async () => {
        await open("a.docx");
        await find(session, "iframe:not([inert])");
        await click(session, "[role=dialog] button", "Edit");
        await find(session, "[role=status]", "Saved");
        await inFrame(async () => {
          await click(session, "[contenteditable=true]");
          await press("Hello");
        });
        await expect.poll(async () => wordText(await read(letterId))).toContain("Hello");
        await click(session, "button[aria-label='Close the editor']");
        await goBackToList();
      });

    test("a visitor opens a spreadsheet through a public link", async () => {
      await click(session, row("a.xlsx"));
      await click(session, "[role=toolbar] button[aria-label^=Share]");
      await click(session, "button[aria-label^='Link access']");
      await click(session, "[role=menuitemradio]", "Anyone with the link");
      const url = await (await find(session, "input[aria-label='Link URL']")).getAttribute("value");
      await session.manage().deleteAllCookies();
      await session.get(String(url));
      await inFrame(() => find(session, "canvas"));
    });
  });
