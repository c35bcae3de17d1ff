import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { connectS3, publicPolicy, type S3Client } from "../../packages/gateway/src/testing/s3-client.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf } from "./src/browser.ts";
import { startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { openLinks } from "./src/links.ts";

const setsCookie = '<script>document.cookie = "planted=1; path=/"; document.title = "script ran"</script>';
const image = `<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7">${setsCookie}</svg>`;

describe.skipIf(mustSkipBrowser("public buckets"))("public buckets", () => {
  let shown: ClusterPage;
  let s3: S3Client;

  beforeAll(async () => {
    shown = await startClusterPage();
    s3 = await connectS3(shown.cluster, await shown.cluster.serveS3());
    await s3.send("PUT", "/website");
    await s3.send("PUT", "/website?policy", { body: publicPolicy("website", "pages/") });
    await s3.send("PUT", "/website/pages/index.html", { body: `<p>Welcome</p>${setsCookie}` });
    await s3.send("PUT", "/website/logo.svg", { body: image, headers: { "x-amz-acl": "public-read" } });
    await s3.send("PUT", "/website/notes.txt");
  });
  afterAll(() => shown.stop());

  const statusOf = async (key: string) => (await s3.sendUnsigned("GET", `/website/${key}`)).status;
  const markOf = (page: Page, name: string) => rowOf(page, name).getByRole("img", { name: "Public", exact: true });

  test("scripts in public files do not run, and an isolated page of another site can show a public image", async () => {
    const context = await shown.browser.newContext();
    onTestFinished(() => context.close());
    const page = await context.newPage();
    for (const key of ["pages/index.html", "logo.svg"]) {
      expect((await page.goto(`${s3.origin}/website/${key}`))?.status()).toBe(200);
      await expect.poll(() => page.title()).toBe("");
      expect(await context.cookies()).toEqual([]);
    }
    const site = createServer((_request, response) => {
      response.writeHead(200, { "Content-Type": "text/html", "Cross-Origin-Embedder-Policy": "require-corp" });
      response.end(`<img src="${s3.origin}/website/logo.svg">`);
    });
    await new Promise<void>((resolve) => site.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void site.close());
    await page.goto(`http://localhost:${(site.address() as AddressInfo).port}/`);
    await expect.poll(() => page.locator("img").evaluate((one: HTMLImageElement) => one.naturalWidth)).toBe(7);
  });

  test("the owner sees what is public and its URL, and makes a file and a prefix private", async () => {
    const { page } = await shown.enter();
    await rowOf(page, "website").getByRole("img", { name: "Partly public" }).waitFor();
    await goWithin(page, `/f/${(await shown.find("/website"))?.entryId}`);
    for (const name of ["pages", "logo.svg"]) await markOf(page, name).waitFor();
    await expect.poll(() => markOf(page, "notes.txt").count()).toBe(0);
    await rowOf(page, "logo.svg").click();
    await page.getByRole("button", { name: "Show details" }).click();
    const details = page.getByRole("complementary", { name: "Details" });
    await expect.poll(() => details.getByLabel("Link URL").inputValue()).toBe(`${s3.origin}/website/logo.svg`);

    await rowOf(page, "notes.txt").getByRole("link").dragTo(rowOf(page, "pages"));
    await page.getByText("This move makes files public.").waitFor();
    await page.getByRole("button", { name: "Cancel" }).click();

    for (const [oldName, name, warning, status] of [
      ["pages", "drafts", "The public S3 URLs of “pages” will stop working", 403],
      ["drafts", "pages", "This makes “drafts” public through S3.", 200],
    ] as const) {
      await rowOf(page, oldName).click();
      await page.keyboard.press("F2");
      await page.getByLabel(`New name for ${oldName}`).fill(name);
      await page.keyboard.press("Enter");
      await page.getByText(warning).waitFor();
      expect(await shown.find(`/website/${name}`)).toBeUndefined();
      await page
        .getByRole("dialog")
        .getByRole("button", { name: status === 200 ? "Make public" : "Continue" })
        .click();
      await page.getByText(`Renamed to ${name}`).waitFor();
      await expect.poll(() => statusOf(`${name}/index.html`)).toBe(status);
    }

    const bucketId = (await shown.find("/website"))?.entryId;
    const { entryId = 0n } = (await shown.find("/website/pages/index.html")) ?? {};
    const api = apiOf(shown.cluster.gateway, shown.cluster.caller, shown.cluster.scope());
    await api.trashEntry({ entryId });
    const deletedAtMs = (await api.getEntry({ entryId })).entry?.trashedAtMs;
    await goWithin(page, `/history/${bucketId}?at=${deletedAtMs}&rewind=true`);
    await page.getByRole("list", { name: "1 item would become public" }).getByText("index.html").waitFor();
    await page.getByLabel("Make these items public").check();
    await page.getByRole("button", { name: "Rewind", exact: true }).click();
    await page.getByRole("button", { name: "Open the folder" }).click();
    expect(await statusOf("pages/index.html")).toBe(200);

    for (const [name, key] of [
      ["logo.svg", "logo.svg"],
      ["pages", "pages/index.html"],
    ] as const) {
      const section = await openLinks(page, name);
      await section.getByRole("button", { name: "Make private" }).press("Enter");
      await section.getByRole("alert").waitFor();
      expect([await statusOf(key), await axeFindings(page)]).toEqual([200, []]);
      await page.keyboard.press("Enter");
      await section.getByRole("button", { name: "Make private" }).waitFor({ state: "detached" });
      expect(await statusOf(key)).toBe(403);
      await page.keyboard.press("Escape");
      await markOf(page, name).waitFor({ state: "detached" });
    }
  });
});
