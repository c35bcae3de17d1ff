import { randomBytes } from "node:crypto";
import { signIn as signInToEdge } from "@holdfast/tests-harness";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { openThumbnailsForTest } from "../../packages/previews/src/testing/thumbnails-for-test.ts";
import { collaborator, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, rowOf, signIn, type Visitor } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";
import { makeLink } from "./src/links.ts";
import { letterDocx, lockedPdf, longPdf, pricesXlsx, talkPptx, zipOf } from "./src/sample-documents.ts";

const host = "drive.lan";

/** The tests share one session on a local network host name, which is not a secure context. */
describe.skipIf(mustSkipBrowser("documents"))("documents in the viewer", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let thumbnails: Awaited<ReturnType<typeof openThumbnailsForTest>>;
  let browser: Browser;
  let visitor: Visitor;
  let parentId: bigint;

  beforeAll(async () => {
    await ensureBuiltPage();
    thumbnails = await openThumbnailsForTest();
    cluster = await startPageCluster({ thumbnails });
    browser = await launchBrowser({ localNames: [host] });
    const edge = await signInToEdge(cluster.origin, collaborator);
    const { entry } = await edge.drive.createFolder({ requestId: randomBytes(16).toString("hex"), name: "Papers" });
    parentId = entry?.entryId ?? 0n;
    const files = {
      "letter.docx": letterDocx,
      "locked.pdf": lockedPdf("sesame"),
      "long.pdf": longPdf(),
      "not-a.pdf": Buffer.from("Something else"),
      "plan.dxf": Buffer.from("0 SECTION 2 ENTITIES 0 CIRCLE 8 0 10 0 20 0 40 5 0 ENDSEC 0 EOF ".replaceAll(" ", "\n")),
      "prices.xlsx": pricesXlsx,
      "talk.pptx": talkPptx,
      // The first page of this file needs a CMap, which a test can delay.
      "z-slow.pdf": Buffer.from(longPdf().toString().replace("[3 0 R 4 0 R 5 0 R]", "[5 0 R 4 0 R 3 0 R]")),
      "trip.eml": Buffer.from("From: ada@example.org\r\nSubject: Trip\r\n\r\nThe ferry leaves at nine."),
      "trip.zip": zipOf({ "Day 1/harbour.txt": "Boats", "plan.txt": "" }),
    };
    for (const [name, bytes] of Object.entries(files))
      expect((await edge.put(name, bytes, { parentId })).status).toBe(201);
    visitor = await openVisitor(browser, { url: cluster.origin.replace("127.0.0.1", host) });
    await signIn(visitor.page, collaborator);
  });
  beforeEach(() => goWithin(visitor.page, `/f/${parentId}`));
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
    await thumbnails.stop();
  });

  const frameOf = (name: string) => visitor.page.frameLocator(`iframe[title="${name}"]:not([inert])`);

  async function open(name: string) {
    await rowOf(visitor.page, name).dblclick();
    return frameOf(name);
  }

  async function close(): Promise<void> {
    await visitor.page.keyboard.press("Escape");
    await visitor.page.getByRole("dialog").waitFor({ state: "detached" });
  }

  test.each([
    ["long.pdf", 3],
    ["letter.docx", 1],
  ])("%s is printed on %i sheets", async (name, count) => {
    const { page } = visitor;
    await open(name);
    const printed = page.evaluate(() => new Promise<void>((resolve) => (window.print = resolve)));
    await page.getByRole("button", { name: "Print", exact: true }).click();
    await printed;
    expect((await page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/g)).toHaveLength(count);
    await close();
  });

  test("a PDF shows its thumbnail until the first page has been drawn", async () => {
    const { page } = visitor;
    const font = Promise.withResolvers<void>();
    await page.route(/\/cmaps\//, (route) => font.promise.then(() => route.continue()));
    await open("z-slow.pdf");
    const placeholder = page.locator("img:has(+ progress)");
    await placeholder.waitFor();
    font.resolve();
    await placeholder.waitFor({ state: "detached" });
    await page.unrouteAll({ behavior: "wait" });
    await close();
  });

  test("a DXF file is drawn, and cannot be edited as text", async () => {
    const { page } = visitor;
    await (await open("plan.dxf")).locator("canvas").waitFor();
    await page.getByRole("button", { name: "Zoom in" }).click();
    await page.getByRole("button", { name: "150%" }).waitFor();
    await expect.poll(() => page.getByRole("button", { name: "Edit" }).count()).toBe(0);
    await close();
  });

  test("a Word file is rendered without access to the session or the network, and an encrypted PDF asks for its password", async () => {
    const { page, problems } = visitor;
    const letter = await open("letter.docx");
    await expect.poll(() => letter.locator("#document").textContent(), { timeout: 30_000 }).toMatch(/10[-‑]20.*Moved/);
    expect(problems).toEqual([]);
    const reach = async () => ({
      origin,
      request: await fetch("/healthz", { mode: "no-cors" }).then(
        () => "sent",
        () => "refused",
      ),
    });
    await expect.poll(() => letter.locator("body").evaluate(reach)).toEqual({ origin: "null", request: "refused" });
    expect(problems.splice(0).join()).toContain("connect-src");
    await letter.getByText("Shop").click();
    await page.getByRole("link", { name: "https://shop.example/lamps" }).waitFor();
    await page.keyboard.press("ArrowRight");
    const password = page.getByLabel("File password");
    await password.fill("barley");
    await password.press("Enter");
    await page.getByText("The password is incorrect.").waitFor();
    await password.fill("sesame");
    await password.press("Enter");
    await page.getByLabel("Page number (1 to 2)").waitFor();
    await close();
  });

  test("all pages of a large PDF can be read, and only the required ranges are downloaded", async () => {
    const { page, problems } = visitor;
    let loadedBytes = 0;
    page.on("response", (response) => {
      if (response.url().includes("/content")) loadedBytes += Number(response.headers()["content-length"]);
    });
    const paper = await open("long.pdf");
    await paper.getByText("First").waitFor();
    await page.keyboard.press("End");
    await expect.poll(() => page.getByLabel("Page number (1 to 3)").inputValue()).toBe("3");
    await page.getByRole("button", { name: "Previous page" }).click();
    await paper.getByText("日本").waitFor({ state: "attached" });
    await paper.getByText("Second").click();
    expect(loadedBytes).toBeLessThan(1_000_000);
    expect(problems).toEqual([]);
    // The focus is inside the frame when the viewer is closed.
    await close();
  });

  test("a workbook opens on a visible sheet, and its cells can be announced and copied", async () => {
    const { page } = visitor;
    const prices = await open("prices.xlsx");
    await prices.getByRole("button", { name: "Prices" }).waitFor();
    await expect.poll(() => prices.getByRole("button", { name: "Wages" }).count()).toBe(0);
    await prices.locator("#document").click({ position: { x: 80, y: 32 } });
    await prices.getByText("Lamp, row 1, column 1").waitFor({ state: "attached" });
    await page.keyboard.press("Control+c");
    await close();
    const search = page.getByRole("searchbox");
    await search.evaluate((field) =>
      field.addEventListener("paste", (event) => {
        field.dataset["pasted"] = (event as ClipboardEvent).clipboardData?.getData("text/plain");
        event.preventDefault();
      }),
    );
    await search.press("Control+v");
    await expect.poll(() => search.getAttribute("data-pasted")).toBe("Lamp");
  });

  test("an e-mail is shown as text, and the contents of a zip are listed", async () => {
    const { page } = visitor;
    // The request for pages never completes, as if LibreOffice were busy with another file.
    await page.route(/\/pages\?/, () => undefined);
    await open("trip.eml");
    await page.getByText("The ferry leaves at nine.").waitFor();
    await page.unroute(/\/pages\?/);
    await page.getByText("This preview shows only the text").waitFor();
    await page.keyboard.press("ArrowRight");
    await page.getByRole("button", { name: "Day 1" }).click();
    await page.getByText("harbour.txt").waitFor();
    await close();
  });

  // Only the soak runs this, because the first test already covers the frame and a zip with a trailing byte.
  if (inject("isSoak"))
    test("a damaged file is reported, and slides are shown through a public link", async () => {
      const { page } = visitor;
      await open("not-a.pdf");
      await page.getByText("This file is incomplete or damaged").waitFor();
      await close();
      const { pathname } = await makeLink(page, "talk.pptx");
      await page.context().clearCookies();
      await page.goto(pathname);
      await frameOf("talk.pptx").getByText("Welcome").waitFor();
      expect(await axeFindings(page)).toEqual([]);
    });
});
