import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { roles } from "@holdfast/base";
import { type EdgeClient, signIn as signInToEdge } from "@holdfast/tests-harness";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf, untilFocused, type Visitor } from "./src/browser.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { makeLink } from "./src/links.ts";

const russian = "Привет, это список покупок на неделю.";

/** Encodes Russian letters and ASCII in Windows-1251. */
function cyrillic(text: string): Buffer {
  return Buffer.from(
    Array.from(text, (letter) => letter.charCodeAt(0)).map((code) => (code > 127 ? code - 0x350 : code)),
  );
}

describe.skipIf(mustSkipBrowser("texts"))("viewing and editing text files", () => {
  let site: ClusterPage;
  let edge: EdgeClient;
  let visitor: Visitor;
  let page: Page;
  let field: Locator;
  let folderId: bigint;

  beforeAll(async () => {
    site = await startClusterPage();
    edge = await signInToEdge(site.cluster.origin, seedAccount);
    folderId = await site.makeFolder("Texts");
    visitor = await site.enter({ path: `/f/${folderId}` });
    ({ page } = visitor);
    page.on("dialog", (question) => void question.accept());
    field = page.getByRole("textbox", { name: "Text" });
  });
  afterAll(() => site.stop());

  async function put(name: string, content: string | Buffer, parentId = folderId): Promise<string> {
    const answer = await edge.put(name, Buffer.from(content), { parentId, conflict: "replace" });
    return ((await answer.json()) as { entryId: string }).entryId;
  }

  async function view(name: string, content: string | Buffer): Promise<string> {
    const id = await put(name, content);
    await goWithin(page, `/f/${folderId}?preview=${id}`);
    await page.getByRole("dialog", { name }).waitFor();
    return id;
  }

  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const stored = (name: string) => expect.poll(async () => (await site.read(`/Texts/${name}`))?.toString());
  const told = (words: string) => page.getByRole("alert").getByText(words).waitFor();
  const saved = () => page.getByRole("status").getByText("Saved", { exact: true }).waitFor();

  async function type(text: string): Promise<void> {
    await field.fill(text);
    await page.keyboard.press("Control+s");
  }

  async function close(): Promise<void> {
    await saved();
    await press("Close the editor");
    await field.waitFor({ state: "detached" });
  }

  async function signInAgain({ email, password }: Readonly<Record<"email" | "password", string>>): Promise<void> {
    await page.getByLabel("E-mail").fill(email);
    await page.getByLabel("Password", { exact: true }).fill(password);
    await press("Sign in");
  }

  test("the editor loses no text if someone else saves, the response is lost, or the file is deleted", async () => {
    await press("New");
    await page.getByRole("menuitem", { name: "New Markdown file" }).click();
    await page.getByLabel("File name").fill("plan");
    await page.keyboard.press("Enter");
    await untilFocused(field);
    await type("# One\n");
    await page.getByRole("region", { name: "Preview" }).getByRole("heading", { name: "One" }).waitFor();
    await stored("plan.md").toBe("# One\n");
    await saved();

    const entryId = BigInt(await put("plan.md", "theirs\n"));
    await type("mine\n");
    await told("saved in another tab or app");
    expect(await axeFindings(page)).toEqual([]);
    await stored("plan.md").toBe("theirs\n");
    await press("Compare");
    await press("Keep both");
    await press("Merge and save");
    await stored("plan.md").toBe("theirs\nmine\n");
    await saved();

    // Someone else saves after the editor has checked the version, but before its upload arrives.
    const puts = /\/api\/v1\/files\?/;
    await page.route(puts, (route) => put("plan.md", "faster\n").then(() => route.continue()), { times: 1 });
    await type("slower\n");
    await told("saved in another tab or app");
    await stored("plan.md").toBe("faster\n");

    await page.route(puts, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await press("Overwrite");
    await told("cannot be reached");
    await type("and more\n");
    await stored("plan.md").toBe("and more\n");
    await saved();

    await edge.drive.trashEntry({ requestId: randomUUID(), entryId });
    await field.fill("rescued\n");
    await page.keyboard.press("Escape");
    await press("Save and close");
    await told("was deleted");
    await press("Save as a copy");
    await stored("plan.md").toBe("rescued\n");
    await close();
  });

  test.each([1, 20_000])("changes that are %i lines apart are merged, and the caret stays", async (count) => {
    const name = `merged-${count}.txt`;
    const middle = Array.from({ length: count }, (_, number) => `line ${number}\r\n`).join("");
    await view(name, `first\r\n${middle}last`);
    await press("Edit");
    await untilFocused(field);
    await put(name, `their\r\nlines\r\n${middle}last`);
    for (const key of ["Control+End", "ArrowLeft", "1", "Control+s"]) await page.keyboard.press(key);
    await stored(name).toBe(`their\r\nlines\r\n${middle}las1t`);
    await saved();
    for (const key of ["2", "Control+s"]) await page.keyboard.press(key);
    await stored(name).toBe(`their\r\nlines\r\n${middle}las12t`);
    await close();
  });

  test("the encoding is detected or chosen, saving keeps it and the line endings, and invalid text cannot be edited", async () => {
    await view("LIST", cyrillic(`${russian}\r\n`));
    await page.getByRole("region", { name: "LIST" }).getByText(russian).waitFor();
    await page.getByLabel("Encoding").selectOption("utf-8");
    await press("Edit");
    await page.getByText("saving it would damage them").waitFor();
    await page.getByText("Close", { exact: true }).click();
    await press("Edit");
    await type("Да\nнет\n");
    await expect.poll(() => site.read("/Texts/LIST")).toEqual(cyrillic("Да\r\nнет\r\n"));
    await saved();
    await type("Да 山\n");
    await press("Save as UTF-8");
    await stored("LIST").toBe("Да 山\r\n");
    await close();
    await page.getByRole("region", { name: "LIST" }).getByText("Да 山").waitFor();
  });

  test("a video loads its subtitle files even in a large folder, and a .ts file is recognised as code by its content", async () => {
    const files = Array.from({ length: 250 }, (_, number) => `a${number}`);
    await Promise.all(files.map((name) => site.makeFolder(name, folderId)));
    await put("clip.ru.srt", cyrillic(`1\r\n00:00:00,000 --> 00:00:02,000\r\n${russian}\r\n`));
    await view("clip.webm", await readFile(path.join(import.meta.dirname, "media/clip.webm")));
    await page.getByLabel("Subtitles").selectOption("Russian");
    const firstCue = (video: HTMLVideoElement) => (video.textTracks[0]?.cues?.[0] as VTTCue | undefined)?.text;
    await expect.poll(() => page.locator("video").evaluate(firstCue)).toBe(russian);
    await view("CODE.MTS", "export {};");
    await page.getByRole("region", { name: "CODE.MTS" }).getByText("export").waitFor();
  });

  test("a draft survives a reload and an expired session, and is not shown to the next user", async () => {
    await view("diary.txt", "");
    await press("Edit");
    await field.fill("secret");
    await page.reload();
    await untilFocused(field);
    await site.endOtherSessions();
    await page.keyboard.press("Control+s");
    await signInAgain(seedAccount);
    await expect.poll(() => field.inputValue()).toBe("secret");
    await untilFocused(field);
    await site.endOtherSessions();
    await page.keyboard.press("Control+s");
    await signInAgain(collaborator);
    await expect.poll(() => page.evaluate(() => JSON.stringify(sessionStorage))).not.toContain("secret");
    await expect.poll(() => field.count()).toBe(0);
    expect(visitor.problems).toEqual([]);
    edge = await signInToEdge(site.cluster.origin, seedAccount);
  });

  test("a viewer cannot edit, and an editor's long text survives a lock and the owner's full quota", async () => {
    const lines = "a line\n".repeat(20_000);
    const entryId = BigInt(await put("shared.txt", lines));
    const share = (role: (typeof roles)[keyof typeof roles]) =>
      edge.share.setShares({ requestId: randomUUID(), entryId, granteeNames: [collaborator.email], role });
    await share(roles.viewer);
    await page.goto(`/shared?preview=${entryId}`);
    await page.getByLabel("Encoding").waitFor();
    await expect.poll(() => page.getByRole("button", { name: "Edit", exact: true }).count()).toBe(0);
    await share(roles.editor);
    await press("Edit");
    await untilFocused(field);
    await page.keyboard.insertText("first ");

    const { gateway, scope } = site.cluster;
    const files = async () => gateway.files(await gateway.sessions.authenticate(edge.token, scope()), scope());
    const { lock } = await (await files()).locks.lock({ id: entryId });
    await page.keyboard.press("Control+s");
    await told("was locked by");
    await (await files()).locks.unlock({ id: entryId }, lock.token);
    const { userId = 0n } = (await edge.admin.listUsers({})).users.find(({ email }) => email === edge.email) ?? {};
    await edge.admin.changeUser({ userId, quotaBytes: 1n });
    await press("Try again");
    await told("There is not enough space");
    await edge.admin.changeUser({ userId, quotaBytes: 0n });
    await press("Try again");
    await close();
    expect(await (await edge.get(entryId)).text()).toBe(`first ${lines}`);
  });

  test("through a public link, Markdown shows relative images and follows relative links, but cannot be edited", async () => {
    const drawing = `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"/>`;
    const manualId = await site.makeFolder("Manual");
    await put("a b.svg", drawing, await site.makeFolder("img", manualId));
    await put("outside.svg", drawing, 0n);
    await put("other.md", "# Other", manualId);
    const pictures = "![near](img/a%20b.svg) ![above](../outside.svg) ![far](https://example.org/a.png)";
    await put(
      "notes.md",
      `[down](#the-end) ${pictures}${"\n\nline".repeat(60)}\n\n## The end\n[on](./other.md)`,
      manualId,
    );
    await visitor.leave();
    ({ page } = await site.enter());
    await page.goto((await makeLink(page, "Manual")).href);
    await rowOf(page, "notes.md").dblclick();
    const near = page.getByAltText("near");
    await expect.poll(() => near.evaluate((picture: HTMLImageElement) => picture.naturalWidth)).toBe(40);
    await page.getByText("Image not found: above").waitFor();
    await page.getByRole("link", { name: "External image: far" }).waitFor();
    await expect.poll(() => page.getByRole("button", { name: "Edit" }).count()).toBe(0);
    await page.getByRole("link", { name: "down", exact: true }).click();
    await untilFocused(page.getByRole("heading", { name: "The end" }));
    await page.getByRole("link", { name: "on", exact: true }).click();
    await page.getByRole("heading", { name: "Other", exact: true }).waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "detached" });
  });
});
