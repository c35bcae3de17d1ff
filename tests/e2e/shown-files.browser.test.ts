import { readFile } from "node:fs/promises";
import path from "node:path";
import { type EdgeClient, signIn } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { collaborator, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { launchBrowser, mustSkipBrowser, openVisitor, signInByCookie } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

/** A script that would create a folder if an uploaded file could run it. */
const attack = `document.title = "ran"; fetch("/holdfast.drive.v1.DriveService/CreateFolder", {
  method: "POST", headers: { "Content-Type": "application/json" }, body: '{"name":"owned"}' });`;

const pdf = `%PDF-1.7
1 0 obj << /Type /Catalog /Pages 2 0 R /OpenAction << /S /JavaScript /JS (${attack.replaceAll(/[()\\]/g, "\\$&")}) >> >> endobj
2 0 obj << /Type /Pages /Kids [3 0 R] /Count 1 >> endobj
3 0 obj << /Type /Page /Parent 2 0 R /MediaBox [0 0 72 72] >> endobj
trailer << /Root 1 0 R >>
%%EOF`;

/** Opens files directly by their URL (`inline=1`) in the browser of a signed-in user. */
describe.skipIf(mustSkipBrowser("shown files"))("a file opened by its URL", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let browser: Browser;
  let client: EdgeClient;
  let page: Page;

  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster();
    browser = await launchBrowser({ isWhole: true });
    client = await signIn(cluster.origin, collaborator);
    const visitor = await openVisitor(browser, { url: cluster.origin });
    await signInByCookie(visitor, collaborator);
    ({ page } = visitor);
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
  });

  async function open(name: string, bytes: Uint8Array): Promise<void> {
    const stored = (await (await client.put(name, bytes, { conflict: "replace" })).json()) as { entryId: string };
    await page.goto(`/api/v1/files/${stored.entryId}/content?inline=1`);
  }

  test.each(["clip.webm", "clip.mp4", "tone.ogg"])("%s plays", async (name) => {
    await open(name, await readFile(path.join(import.meta.dirname, "media", name)));
    const playedSeconds = await page.evaluate(async () => {
      const player = document.querySelector<HTMLMediaElement>("video, audio");
      if (player === null) return "no player";
      player.muted = true;
      await player.play();
      await new Promise((resolve) => (player.ended ? resolve(undefined) : player.addEventListener("ended", resolve)));
      return player.currentTime;
    });
    expect(playedSeconds).toBeGreaterThan(0.9);
  });

  test.each([
    ["page.html", `<!doctype html><title>still</title><script>${attack}</script>`],
    ["picture.svg", `<svg xmlns="http://www.w3.org/2000/svg"><title>still</title><script>${attack}</script></svg>`],
    ["not-a-film.webm", `<!doctype html><title>still</title><script>${attack}</script>`],
    ["paper.pdf", pdf],
  ])("%s cannot run scripts in the web app", async (name, text) => {
    // Any scripts in the file would have run by the time it has loaded.
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await open(name, Buffer.from(text));
    expect(requests.filter((url) => url.includes("CreateFolder"))).toEqual([]);
    await expect.poll(() => page.title()).not.toBe("ran");
    await expect(client.drive.getEntry({ path: "/owned" })).rejects.toMatchObject({ code: 5 });
  });
});
