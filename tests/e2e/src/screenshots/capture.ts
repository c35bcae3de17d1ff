import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { type signIn, type startLocalCluster, testUser } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import sharp from "sharp";
import { openVisitor, signInByCookie } from "../browser.ts";

export type Cluster = Awaited<ReturnType<typeof startLocalCluster>>;
export type Api = Awaited<ReturnType<typeof signIn>>;

const imageFolder = path.resolve(import.meta.dirname, "../../../../docs/images");
/** How long fonts, transitions and live figures get to settle before a screenshot. */
const settleMs = 1_000;
const frameMs = 500;

const captured = new Map<string, Buffer>();

/** Takes a screenshot of the visible page. WebP keeps the images small, but requires the DevTools protocol. */
export async function capture(page: Page, name: string): Promise<void> {
  // Move the pointer to an empty spot, so that nothing is highlighted.
  await page.mouse.move(0, 0);
  await page.waitForTimeout(settleMs);
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85 });
  await session.detach();
  captured.set(`${name}.webp`, Buffer.from(data, "base64"));
  process.stdout.write(`Captured ${name}\n`);
}

/** Records the visible page while `action` runs, as an animated image that is four times as fast and pauses at its end. */
export async function record(page: Page, name: string, action: () => Promise<void>): Promise<void> {
  await page.mouse.move(0, 0);
  const frames: Buffer[] = [];
  const state = { isRunning: true };
  const running = action().finally(() => (state.isRunning = false));
  while (state.isRunning) frames.push((await Promise.all([page.screenshot(), page.waitForTimeout(frameMs)]))[0]);
  await running;
  const delay = frames.map((_frame, position) => (position === frames.length - 1 ? 8 * frameMs : frameMs / 4));
  const image = sharp(frames, { join: { animated: true } }).webp({ delay, quality: 70, minSize: true });
  captured.set(`${name}.webp`, await image.toBuffer());
  process.stdout.write(`Recorded ${name}\n`);
}

/** Writes the screenshots to docs/images. Call it last: a change in docs makes the next cluster rebuild the web app. */
export async function saveScreenshots(): Promise<void> {
  for (const [fileName, image] of captured) await writeFile(path.join(imageFolder, fileName), image);
}

/** Opens a tab that is signed in as the administrator. */
export async function openSignedIn(browser: Browser, cluster: Cluster): Promise<Page> {
  const visitor = await openVisitor(browser, { url: cluster.origin });
  await signInByCookie(visitor, testUser);
  await visitor.page.request.post("/holdfast.drive.v1.SessionService/ChangeName", {
    data: { name: "Ada Lindqvist" },
    headers: { "X-Holdfast-Page": "1" },
    failOnStatusCode: true,
  });
  return visitor.page;
}

/** Creates the accounts that appear in lists of people. */
export async function addColleagues(api: Api): Promise<void> {
  for (const name of ["Jonna Berg", "Ilvo Marsh", "Adaja Noor"]) {
    const email = `${name.toLowerCase().replace(/ .*/, "")}@example.org`;
    const { userId } = await api.admin.createUser({ email, password: randomUUID() });
    await api.admin.changeUser({ userId, name });
  }
}
