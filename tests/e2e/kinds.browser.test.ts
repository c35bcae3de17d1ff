import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { type EdgeClient, signIn } from "@holdfast/tests-harness";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, inject, test } from "vitest";
import { threePages } from "../../packages/previews/src/testing/files-of-each-kind.ts";
import {
  openThumbnailsForTest,
  type ThumbnailsForTest,
} from "../../packages/previews/src/testing/thumbnails-for-test.ts";
import { collaborator, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, signInByCookie } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

const limits = { timeout: 60_000 };
/** The colours of the test image's four quarters, from left to right and top to bottom. */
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

/** Opens one file of each type in the viewer. Text, CSV and Markdown files are tested in preview.browser.test.ts. */
describe.skipIf(mustSkipBrowser("kinds"))("previews of each file type", () => {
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
    client = await signIn(cluster.origin, collaborator);
    const visitor = await openVisitor(browser, { url: cluster.origin });
    await signInByCookie(visitor, collaborator);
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

  // Outside the soak, this tests one raster image, one SVG and one format that the gateway converts. The other formats
  // are covered by viewer.test.ts and pictures.process.test.ts.
  const tried = inject("isSoak") ? pictures : ["photo.jpg", "drawing.svg", "photo.heic"];
  test.each(tried)("%s is shown with the correct colours", async (name) => {
    const picture = (await open(name, await bytesOf(name))).getByAltText(name);
    await picture.waitFor(limits);
    await expect.poll(() => picture.evaluate(wrongQuarters, quarters), limits).toEqual([]);
  });

  // Browsers render the intact part of a damaged GIF without reporting an error.
  const told = tried.filter((name) => name !== "photo.gif");
  test.each([...told, "film.mp4", "clip.webm", "song.mp3", "one-letter.ttf"])(
    "%s, damaged: is not shown",
    async (name) => {
      const bytes = Uint8Array.from(await bytesOf(name)).fill(0x55, 40);
      const dialog = await open(`damaged ${name}`, bytes);
      await dialog.getByRole("heading", { name: "No preview available" }).waitFor(limits);
      // Only the gateway can distinguish a damaged file from a file in an unknown format.
      if (name === "photo.jpg") await dialog.getByText("it is damaged or incomplete").waitFor(limits);
    },
  );

  test.each(["film.mp4", "clip.webm"])("%s plays with its video track", async (name) => {
    const film = (await open(name, await bytesOf(name))).locator("video");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.videoWidth), limits).toBeGreaterThan(0);
  });

  test("a video starts playing when it is opened, and Space pauses it", async () => {
    await client.put("a film.webm", await bytesOf("clip.webm"));
    await page.locator("[data-name='a film.webm']").dblclick();
    const film = page.getByRole("dialog").locator("video");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.played.length), limits).toBe(1);
    // The video is only a second long, so it is looped.
    await film.evaluate((video: HTMLVideoElement) => Object.assign(video, { loop: true }).play());
    await page.keyboard.press("Space");
    await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.paused)).toBe(true);
  });

  /** Records 21 seconds of the test image and a tone. A MOV file is stored on its side, as a phone stores it. */
  async function record(name: string, options: string): Promise<Buffer> {
    const file = path.join(thumbnails.directory, name);
    const turn = name.endsWith(".mov") ? ",transpose=cclock" : "";
    const input = `-v error -r 10 -i - -f lavfi -i sine=440:r=48000 -t 21 -vf scale=128:96${turn},format=yuv420p,loop=-1:1`;
    execFileSync("ffmpeg", [...`${input} ${options}`.split(" "), file], { input: await bytesOf("photo.png") });
    const bytes = await readFile(file);
    const quarterTurn = turn === "" ? [] : [0, 0x10000, 0, -0x10000, 0];
    for (const [at, value] of quarterTurn.entries())
      bytes.writeInt32BE(value, bytes.lastIndexOf("tkhd", bytes.lastIndexOf("vmhd")) + 44 + at * 4);
    return bytes;
  }

  const converted = [
    ["phone.mov", "-c:v libx265 -preset ultrafast -x265-params log-level=none -c:a aac"],
    ["00001.MTS", "-c:v libx264 -flags +ildct+ilme -g 10 -c:a ac3 -mpegts_m2ts_mode 1 -f mpegts"],
    ["camera.avi", "-c:v mjpeg -q:v 2 -c:a pcm_s16le"],
    ["old phone.mp4", "-c:v mpeg4 -q:v 2 -c:a aac"],
    ["film.mkv", "-c:v libx264 -g 55 -c:a ac3"],
  ] as const;
  test.each(inject("isSoak") ? converted : converted.slice(0, 2))(
    "%s plays upright and with sound before it is fully converted, and allows seeking",
    async (name, options) => {
      // This segment never arrives, so the later ones can only be reached by seeking.
      await page.route(/segment=1$/, () => undefined);
      const film = (await open(name, await record(name, options))).locator("video");
      const isHeard = (video: HTMLVideoElement & { webkitAudioDecodedByteCount: number }) =>
        video.currentTime > 0 && video.videoWidth > 0 && video.webkitAudioDecodedByteCount > 0;
      await expect.poll(() => film.evaluate(isHeard), limits).toBe(true);
      await film.evaluate((video: HTMLVideoElement) => (video.currentTime = 19.5));
      await expect.poll(() => film.evaluate((video: HTMLVideoElement) => video.ended), limits).toBe(true);
      await expect.poll(() => film.evaluate(wrongQuarters, quarters)).toEqual([]);
      await page.unroute(/segment=1$/);
    },
  );

  test("without ffmpeg, the viewer names the codec and says what to install", async () => {
    const refusal = Promise.withResolvers<string>();
    await page.route(/\/video\?/, async (route) =>
      route.fulfill({ status: 422, json: { message: await refusal.promise } }),
    );
    const partly = await open("hevc.mkv", await bytesOf("hevc.mkv"));
    await partly.getByText("Preparing this video…").waitFor(limits);
    refusal.resolve("Install ffmpeg.");
    await partly
      .getByRole("status")
      .getByText(/HEVC.*Install ffmpeg/)
      .waitFor(limits);
    await expect
      .poll(() => partly.locator("video").evaluate((video: HTMLVideoElement) => video.ended), limits)
      .toBe(true);
    await (
      await open("00002.MTS", await bytesOf("camera.m2ts"))
    )
      .getByText(/Dolby Digital.*Install ffmpeg/)
      .waitFor(limits);
    await page.unroute(/\/video\?/);
  });

  test("a multi-page TIFF shows its page count, and an image has a chequered background", async () => {
    const dialog = await open("fax.tif", await threePages());
    await dialog.getByText("Page 1 of 3").waitFor(limits);
    const groundOf = (picture: Element) => getComputedStyle(picture).backgroundImage;
    await expect.poll(() => dialog.getByAltText("fax.tif").evaluate(groundOf), limits).toContain("conic-gradient");
  });

  test("an audio file shows its cover and its tags", async () => {
    const dialog = await open("song.mp3", await bytesOf("song.mp3"));
    await dialog.getByRole("heading", { name: "Quarters" }).waitFor(limits);
    await dialog.getByText("AC/DC · Colours").waitFor();
    await dialog.locator("audio").waitFor();
    await dialog.locator("img[src*='thumbnail']").first().waitFor(limits);
  });

  test("the storage page lists large files, and has no accessibility violations", async () => {
    await client.put("large.txt", Buffer.alloc(100_000, "x"), { conflict: "replace" });
    await goWithin(page, "/storage");
    await page.getByText("Files smaller than 66 kB are not listed.").waitFor();
    await page.getByRole("rowheader", { name: "large.txt" }).waitFor(limits);
    expect(await axeFindings(page)).toEqual([]);
  });

  test("a font is previewed with sample text", async () => {
    const dialog = await open("one-letter.ttf", await bytesOf("one-letter.ttf"));
    await dialog.getByLabel("Words to see in this font").fill("AAA");
    const previewedFonts = () =>
      [...document.fonts].filter(({ family }) => !/Inter|Hyphen/.test(family)).map(({ status }) => status);
    await expect.poll(() => page.evaluate(previewedFonts), limits).toEqual(["loaded"]);
  });
});

/** Runs in the browser. Returns the test image as a data URL. */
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

/** Runs in the browser. Returns the colours of the image's quarters that differ from the expected colours. */
function wrongQuarters(image: HTMLImageElement | HTMLVideoElement, quarters: readonly (readonly number[])[]): string[] {
  if (image instanceof HTMLImageElement && image.naturalWidth === 0) return ["nothing is drawn"];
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
