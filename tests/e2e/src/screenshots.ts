import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { signIn as signInToEdge, startLocalCluster, testUser, waitFor } from "@holdfast/tests-conformance";
import type { Page } from "playwright-core";
import { launchBrowser, openVisitor, signIn } from "./browser.ts";
import { makeLink } from "./links.ts";
import { makeSampleFiles } from "./sample-files.ts";

/** Takes the README's screenshots of the web app on a real cluster: `node tests/e2e/src/screenshots.ts [folder]`. */
const folder = path.resolve(process.argv[2] ?? path.join(import.meta.dirname, "../../../docs/images"));
await mkdir(folder, { recursive: true });
const cluster = await startLocalCluster();
const browser = await launchBrowser({ isWhole: true });
try {
  const edge = await signInToEdge(cluster.origin);
  const samples = await makeSampleFiles(browser);
  const makeFolder = async (name: string, parentId = 0n) => {
    const requestId = randomBytes(16).toString("hex");
    return (await edge.drive.createFolder({ requestId, name, parentId })).entry?.entryId ?? 0n;
  };
  const [boat, prints, papers] = [
    await makeFolder("Boat days"),
    await makeFolder("Prints for the hall"),
    await makeFolder("Tickets and papers"),
  ];
  for (const [position, { name, bytes }] of samples.entries()) {
    await edge.put(name, bytes);
    await edge.put(name, bytes, { parentId: [boat, prints, papers][position % 3] ?? boat });
    await edge.put(`Copy of ${name}`, bytes, { parentId: [boat, prints, papers][(position + 1) % 3] ?? boat });
  }
  const texts: readonly (readonly [string, string])[] = [
    [
      "Notes for the builder.md",
      "# Notes\n\n- [x] Measure the wall\n- [x] Order the tiles\n- [ ] Ask about the gas\n\n## Sink\n\nBelow the window,\nsee the floor plan.\n",
    ],
    [
      "Budget and quotes.csv",
      `Item;Supplier;Price\n${["Worktop", "Sink", "Tiles", "Window", "Lamp", "Paint"].map((item, row) => `${item};Hansen;${row * 37 + 12}.50`).join("\n")}\n`,
    ],
    ["watering-times.json", `${JSON.stringify({ tomatoes: [6, 12], beans: [7, 8], roses: [20, 15] }, undefined, 2)}\n`],
    ["Grüße an Omi 👵.txt", "Liebe Omi,\n\nder Garten wächst, und\ndie Kisten sind gepackt.\n\nBis bald!\n"],
  ];
  for (const [name, text] of texts) await edge.put(name, Buffer.from(text));
  for (const theme of ["light", "dark"] as const) {
    const { page, context } = await openVisitor(browser, { url: cluster.origin, theme });
    await page.goto("/signin");
    await page.getByLabel("E-mail").waitFor();
    await page.screenshot({ path: path.join(folder, `sign-in-${theme}.png`) });
    await signIn(page, testUser);
    if (theme === "light") await shootDetails(page);
    await page.getByRole("button", { name: "Grid", exact: true }).click();
    await thumbnailsOf(page);
    await page.screenshot({ path: path.join(folder, `drive-${theme}.png`) });
    await page.locator("[data-name='First light over the fells.jpg']").dblclick();
    await page.getByRole("dialog").waitFor();
    await page.waitForTimeout(2_000);
    await page.screenshot({ path: path.join(folder, "preview.png") });
    await page.keyboard.press("Escape");
    await context.close();
  }
  const phone = await openVisitor(browser, { url: cluster.origin, width: 390, height: 844, isTouch: true });
  await signIn(phone.page, testUser);
  await phone.page.getByRole("button", { name: "Grid", exact: true }).tap();
  await thumbnailsOf(phone.page);
  await phone.page.screenshot({ path: path.join(folder, "drive-phone.png") });
  await phone.context.close();
  for (const name of ["Jonna Berg", "Ilvo Marsh", "Adaja Noor"]) {
    const email = `${name.toLowerCase().replace(/ .*/, "")}@example.org`;
    const { userId } = await edge.admin.createUser({ email, password: randomBytes(16).toString("hex") });
    await edge.admin.changeUser({ userId, name });
  }
  const requestId = randomBytes(16).toString("hex");
  await edge.drive.moveEntry({ requestId, entryId: prints, targetParentId: boat });
  await shootSharing(boat, prints);
  const album = await makeFolder("Summer in the north");
  for (const parentId of [album, await makeFolder("For printing", album)])
    for (const { name, bytes } of samples) await edge.put(name, bytes, { parentId });
  await shootLink("Summer in the north");
} finally {
  await browser.close();
  await cluster.destroy();
}
process.exit();

/** Captures the file list with the replicas of a file. */
async function shootDetails(page: Page): Promise<void> {
  await page.locator("[data-name='First light over the fells.jpg']").click();
  await page.getByRole("button", { name: "Show details" }).click();
  await page.getByText(/^3 replicas/).click();
  await thumbnailsOf(page);
  await page.screenshot({ path: path.join(folder, "drive-details.png") });
  await page.getByRole("button", { name: "Hide details" }).click();
  await page.getByRole("button", { name: "Clear the selection" }).click();
}

/** Captures the share dialog of a folder that is inside a shared folder. */
async function shootSharing(outerId: bigint, innerId: bigint): Promise<void> {
  const { page } = await openVisitor(browser, { url: cluster.origin });
  await signIn(page, testUser);
  const dialog = page.getByRole("dialog");
  const choose = async (typed: string) => {
    await dialog.getByRole("combobox").fill(typed);
    await dialog.getByRole("option", { name: typed }).click();
  };
  for (const [folderId, name, role] of [
    [outerId, "Ilvo", "Can view"],
    [innerId, "Jonna", "Can edit"],
  ] as const) {
    await page.goto(`/f/${folderId}`);
    await page.getByRole("button", { name: "Grid", exact: true }).click();
    await page.getByRole("button", { name: "Share", exact: true }).click();
    await choose(name);
    await dialog.getByRole("button", { name: "Role" }).click();
    await page.getByRole("menuitemradio", { name: role }).click();
    await dialog.getByRole("button", { name: "Share", exact: true }).click();
    await dialog.getByRole("listitem").getByText(name).first().waitFor();
  }
  await choose("Adaja");
  await page.mouse.move(700, 20);
  await page.waitForTimeout(4_000);
  await page.screenshot({ path: path.join(folder, "share.png") });
}

/** Captures the public link page of a folder, as a visitor without an account sees it. */
async function shootLink(name: string): Promise<void> {
  const owner = await openVisitor(browser, { url: cluster.origin });
  await signIn(owner.page, testUser);
  await owner.page.request.post("/holdfast.drive.v1.SessionService/ChangeName", {
    data: { name: "Mirte Terpstra" },
    headers: { "X-Holdfast-Page": "1" },
    failOnStatusCode: true,
  });
  const { page } = await openVisitor(browser, { url: cluster.origin });
  await page.goto((await makeLink(owner.page, name)).href);
  await thumbnailsOf(page);
  await page.screenshot({ path: path.join(folder, "public-link.png") });
}

/** Waits for all visible thumbnails. */
async function thumbnailsOf(page: Page): Promise<void> {
  await page.locator("[data-name='Evening at sea.jpg'] img").waitFor({ timeout: 90_000 });
  const missing = page.locator("[data-name$='.jpg']:not(:has(img)), [data-name$='.pdf']:not(:has(img))");
  await waitFor("thumbnails", async () => (await missing.count()) === 0, 90_000);
  await page.mouse.move(700, 20);
  await page.waitForTimeout(4_000);
}
