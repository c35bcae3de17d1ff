/** Screenshots of the pages that every user sees. */
import { randomUUID } from "node:crypto";
import { must } from "@holdfast/base";
import { signIn, waitFor } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { openVisitor, rowOf } from "../browser.ts";
import { allowAnyone, openLinks } from "../links.ts";
import { makeSampleFiles } from "../sample-files.ts";
import { addColleagues, capture, openSignedIn, type Api, type Cluster } from "./capture.ts";

const album = "Summer in the north";
const notes = "Notes for the builder.md";
const photo = "First light over the fells.jpg";

export async function captureUserTasks(browser: Browser, cluster: Cluster): Promise<void> {
  const api = await signIn(cluster.origin);
  await addColleagues(api);
  await addFiles(api, browser);
  const page = await openSignedIn(browser, cluster);
  await captureAccount(page);
  await captureHistory(page);
  await captureFolder(page);
  const linkUrl = await captureSharing(page);
  const visitor = await openVisitor(browser, { url: cluster.origin });
  await visitor.page.goto(linkUrl);
  await waitForThumbnails(visitor.page);
  await capture(visitor.page, "public-link");
}

/** Uploads sample photos and documents, a file with several versions, and some folders for the trash. */
async function addFiles(api: Api, browser: Browser): Promise<void> {
  const createFolder = async (name: string) => {
    const { entry } = await api.drive.createFolder({ requestId: randomUUID(), name });
    return must(entry, "the folder was created").entryId;
  };
  const samples = await makeSampleFiles(browser);
  const albumId = await createFolder(album);
  const printsId = await createFolder("Prints for the hall");
  for (const { name, bytes } of samples) {
    await api.put(name, bytes);
    for (const parentId of [albumId, printsId]) await api.put(name, bytes, { parentId });
  }
  let text = "# Notes\n\n";
  for (const task of ["Measure the wall", "Order the tiles", "Choose a sink", "Book the electrician"]) {
    text += `- ${task}\n`;
    await api.put(notes, Buffer.from(text), { conflict: "replace" });
  }
  for (const name of ["Old drafts", "Receipts 2024", "Scans"]) {
    const entryId = await createFolder(name);
    for (const sample of samples.slice(0, 2)) await api.put(sample.name, sample.bytes, { parentId: entryId });
    await api.drive.trashEntry({ requestId: randomUUID(), entryId });
  }
}

async function captureAccount(page: Page): Promise<void> {
  await page.goto("/security");
  await page.getByRole("button", { name: "Set up an authenticator app" }).click();
  await page.getByLabel("Code from your authenticator app").waitFor();
  await capture(page, "two-factor-authentication");

  await page.goto("/");
  await page.getByRole("link", { name: "Connect a device" }).click();
  await page.getByRole("radio", { name: /^Sync app/ }).check();
  await capture(page, "connect-device");
}

async function captureHistory(page: Page): Promise<void> {
  await page.goto("/trash");
  await rowOf(page, "Receipts 2024").click();
  await capture(page, "trash");

  await page.goto("/");
  await page.getByRole("button", { name: "List", exact: true }).click();
  await rowOf(page, notes).click({ button: "right" });
  await page.getByRole("menuitem", { name: "Version history" }).click();
  await page.getByText(/^Current · /).waitFor();
  await capture(page, "version-history");
}

/**
 * Captures the folder view. The page must show the file list with the details panel open, as `captureHistory` leaves
 * it.
 */
async function captureFolder(page: Page): Promise<void> {
  await rowOf(page, photo).click();
  await page.getByRole("tab", { name: "Details" }).click();
  await page.getByText(/^3 replicas/).click();
  await waitForThumbnails(page);
  await capture(page, "file-details");

  await page.getByRole("button", { name: "Hide details" }).click();
  await page.getByRole("button", { name: "Clear the selection" }).click();
  await page.getByRole("button", { name: "Grid", exact: true }).click();
  await waitForThumbnails(page);
  await capture(page, "my-files");

  await page.locator(`[data-name='${photo}']`).dblclick();
  await page.getByRole("dialog").waitFor();
  await page.waitForTimeout(2_000);
  await capture(page, "preview");
}

/** Shares the album with two people and by a public link, and returns the link's URL. */
async function captureSharing(page: Page): Promise<string> {
  await page.goto("/");
  const links = await openLinks(page, album);
  const dialog = page.getByRole("dialog");
  const addPerson = async (name: string) => {
    await dialog.getByRole("combobox").fill(name);
    await dialog.getByRole("option", { name }).click();
  };
  const shareButton = dialog.getByRole("button", { name: "Share", exact: true });
  await addPerson("Ilvo");
  await shareButton.click();
  await dialog.getByRole("listitem").getByText("Ilvo").first().waitFor();
  await addPerson("Jonna");
  await capture(page, "share");

  await shareButton.click();
  await dialog.getByRole("listitem").getByText("Jonna").first().waitFor();
  await allowAnyone(page);
  const url = await links.getByLabel("Link URL").inputValue();
  await capture(page, "create-public-link");
  return url;
}

async function waitForThumbnails(page: Page): Promise<void> {
  await page.locator("[data-name='Evening at sea.jpg'] img").waitFor({ timeout: 90_000 });
  const missing = page.locator("[data-name$='.jpg']:not(:has(img)), [data-name$='.pdf']:not(:has(img))");
  await waitFor("thumbnails", async () => (await missing.count()) === 0, 90_000);
  await page.waitForTimeout(2_000);
}
