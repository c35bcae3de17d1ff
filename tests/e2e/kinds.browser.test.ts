import { readFile } from "node:fs/promises";
import path from "node:path";
import { type EdgeClient, signIn } from "@holdfast/tests-conformance";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, inject, test } from "vitest";
import { threePages } from "../../packages/previews/src/testing/files-of-each-kind.ts";
import {
  openThumbnailsForTest,
  type ThumbnailsForTest,
} from "../../packages/previews/src/testing/thumbnails-for-test.ts";
import { guest, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, signInByCookie } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

const limits = { timeout: 60_000 };
/** The test picture: quarters from left to right and from top to bottom. */
const quarters = [
  [220, 30, 30],
  [30, 160, 60],
  [40, 70, 140],
  [230, 215, 60],
] as const;

const drawing = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 6">${quarters
  .map((colour, at) => `<path fill="rgb(${colour.join()})" d="M${(at % 2) * 4} ${at < 2 ? 0 : 3}h4v3h-4z"/>`)
  .join("")}</svg>`;

const made = ["photo.jpg", "photo.png", "photo.webp"];
const pictures = [
  ...made,
  "photo.gif",
  "photo.avif",
  "photo.heic",
  "photo.dng",
  "scan.tiff",
  "drawing.jxl",
  "drawing.svg",
  "layers.psd",
];

/** One file of each kind, shown over the list with real thumbnails. Texts, tables and Markdown are in preview.browser.test.ts. */
describe.skipIf(mustSkipBrowser("kinds"))("each kind of file is shown", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let thumbnails: ThumbnailsForTest;
  let browser: Browser;
  let client: EdgeClient;
  let page: Page;

  beforeAll(async () => {
    await ensureBuiltPage();
    thumbnails = await openThumbnailsForTest();
    cluster = await startPageCluster({ thumbnails });
    browser = await launchBrowser();
    client = await signIn(cluster.origin, guest);
    const visitor = await openVisitor(browser, { url: cluster.origin });
    await signInByCookie(visitor, guest);
    ({ page } = visitor);
    await page.goto("/");
    await page.getByRole("grid").waitFor();
  });
  afterEach(async () => {
    await goWithin(page, "/");
    await page.locator("[role=dialog]").waitFor({ state: "detached" });
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
    await thumbnails.stop();
  });

  async function bytesOf(name: string): Promise<Uint8Array> {
    if (name === "drawing.svg") return Buffer.from(drawing);
    if (made.includes(name)) {
      const address = await page.evaluate(paint, { quarters, type: `image/${path.extname(name).slice(1)}` });
      return Buffer.from(address.slice(address.indexOf(",") + 1), "base64");
    }
    const folders = ["media", "../../packages/previews/testdata"];
    return Promise.any(folders.map((folder) => readFile(path.join(import.meta.dirname, folder, name))));
  }

  async function open(name: string, bytes: Uint8Array): Promise<Locator> {
    const stored = (await (await client.put(name, bytes, { conflict: "replace" })).json()) as { entryId: string };
    await goWithin(page, `/?preview=${stored.entryId}`);
    return page.getByRole("dialog", { name });
  }

  // One kind that the browser decodes, one that it is given as a drawing, and one that the gateway converts. `npm test`
  // has the others in viewer.test.ts and pictures.process.test.ts.
  const tried = inject("isSoak") ? pictures : ["photo.jpg", "drawing.svg", "photo.heic"];
  test.each(tried)("%s, in its colours", async (name) => {
    const picture = (await open(name, await bytesOf(name))).getByAltText(name);
    await picture.waitFor(limits);
    await expect.poll(() => picture.evaluate(wrongQuarters, quarters), limits).toEqual([]);
  });

  // Browsers draw what is left of a damaged GIF, and call it whole.
  const told = tried.filter((name) => name !== "photo.gif");
  test.each([...told, "film.mp4", "clip.webm", "song.mp3", "one-letter.ttf"])(
    "%s, damaged: is not shown",
    async (name) => {
      const bytes = Uint8Array.from(await bytesOf(name)).fill(0x55, 40);
      const dialog = await open(`damaged ${name}`, bytes);
      await dialog.getByRole("heading", { name: "This file can’t be shown here" }).waitFor(limits);
      // Only the gateway can tell damage from an unknown format.
      if (name === "photo.jpg") await dialog.getByText("The file is damaged").waitFor(limits);
    },
  );

  test.each(["film.mp4", "clip.webm"])("%s, with its picture", async (name) => {
    const film = (await open(name, await bytesOf(name))).locator("video");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.videoWidth), limits).toBeGreaterThan(0);
  });

  test("a film starts when it is opened, and Space pauses it", async () => {
    await client.put("a film.webm", await bytesOf("clip.webm"));
    await page.locator("[data-name='a film.webm']").dblclick();
    const film = page.getByRole("dialog").locator("video");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.played.length), limits).toBe(1);
    // The film is only a second long.
    await film.evaluate((video: HTMLVideoElement) => Object.assign(video, { loop: true }).play());
    await page.keyboard.press("Space");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.paused)).toBe(true);
  });

  test("a film that plays without a picture: says why", async () => {
    const dialog = await open("hevc.mkv", await bytesOf("hevc.mkv"));
    await dialog.getByRole("status").getByText("HEVC").waitFor(limits);
  });

  test("a camcorder's film plays, and says that its sound does not", async () => {
    const dialog = await open("00001.MTS", await bytesOf("camera.m2ts"));
    await dialog.getByRole("status").getByText("cannot play the sound (Dolby Digital").waitFor(limits);
    const hasEnded = (video: HTMLVideoElement) => video.videoWidth > 0 && video.ended;
    await expect.poll(() => dialog.locator("video").evaluate(hasEnded), limits).toBe(true);
  });

  test("a TIFF says that it has more pages, and a picture has a chequered ground", async () => {
    const dialog = await open("fax.tif", await threePages());
    await dialog.getByText("Page 1 of 3").waitFor(limits);
    const groundOf = (picture: Element) => getComputedStyle(picture).backgroundImage;
    await expect.poll(() => dialog.getByAltText("fax.tif").evaluate(groundOf), limits).toContain("conic-gradient");
  });

  test("music with its cover and what it says about itself", async () => {
    const dialog = await open("song.mp3", await bytesOf("song.mp3"));
    await dialog.getByRole("heading", { name: "Quarters" }).waitFor(limits);
    await dialog.getByText("AC/DC · Colours").waitFor();
    await dialog.locator("audio").waitFor();
    await dialog.locator("img[src*='thumbnail']").first().waitFor(limits);
  });

  test("the storage page lists large files, and axe finds nothing in it", async () => {
    await client.put("large.txt", Buffer.alloc(100_000, "x"), { conflict: "replace" });
    await goWithin(page, "/storage");
    await page.getByText("Files below 66 kB are not listed.").waitFor();
    await page.getByRole("rowheader", { name: "large.txt" }).waitFor(limits);
    expect(await axeFindings(page)).toEqual([]);
  });

  test("a font by its letters", async () => {
    const dialog = await open("one-letter.ttf", await bytesOf("one-letter.ttf"));
    await dialog.getByLabel("Words to see in this font").fill("AAA");
    await expect
      .poll(() => page.evaluate(() => [...document.fonts].map(({ status }) => status)), limits)
      .toEqual(["loaded"]);
  });
});

/** Runs in the browser: the test picture as an address with its bytes. */
function paint({
  quarters,
  type,
}: {
  readonly quarters: readonly (readonly number[])[];
  readonly type: string;
}): string {
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [320, 240];
  const context = canvas.getContext("2d");
  for (const [at, colour] of quarters.entries()) {
    if (context !== null) context.fillStyle = `rgb(${colour.join()})`;
    context?.fillRect((at % 2) * 160, at < 2 ? 0 : 120, 160, 120);
  }
  return canvas.toDataURL(type, 0.95);
}

/** Runs in the browser: the colours in the middle of those quarters of a picture that are not as they should be. */
function wrongQuarters(image: HTMLImageElement, quarters: readonly (readonly number[])[]): string[] {
  if (image.naturalWidth === 0) return ["nothing is drawn"];
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [40, 40];
  const context = canvas.getContext("2d");
  context?.drawImage(image, 0, 0, 40, 40);
  const seen = quarters.map((_, at) => [
    ...(context?.getImageData((at % 2) * 20 + 10, at < 2 ? 10 : 30, 1, 1).data ?? []),
  ]);
  return seen
    .filter((colour, at) => quarters[at]?.some((value, channel) => Math.abs(value - (colour[channel] ?? 0)) > 24))
    .map((colour) => colour.join());
}
