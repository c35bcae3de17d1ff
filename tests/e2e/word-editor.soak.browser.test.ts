import { randomUUID } from "node:crypto";
import { existsSync, globSync } from "node:fs";
import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must, roles } from "@holdfast/base";
import { runCommand, separateProcesses, signIn, startLocalCluster, testUser } from "@holdfast/tests-harness";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { Workplace } from "../conformance/src/clients/client.ts";
import { SyncFolder } from "../conformance/src/clients/sync-folder.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, signInByCookie } from "./src/browser.ts";
import { startClusterPage } from "./src/cluster-page.ts";
import {
  focusedPages,
  lossesOf,
  typeAndSave,
  untilStatus,
  variedDocuments,
  wordDocument,
  wordText,
} from "./src/word-documents.ts";

/** A folder of real documents to use instead of the generated ones. */
const sampleFolder = process.env["HOLDFAST_TEST_DOCUMENTS"];
const hasPeers = ["/usr/bin/nextcloudcmd", "/usr/lib/libreoffice/program/libswlo.so"].every(existsSync);
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

/** Returns the text that LibreOffice reads in each document. Throws if it cannot open one of them. */
async function readWithLibreOffice(documents: readonly Uint8Array[]): Promise<string[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-word-"));
  const paths = documents.map((_, index) => join(folder.path, `${index}.docx`));
  for (const [index, path] of paths.entries()) await writeFile(path, documents[index] ?? "");
  const flags = [`-env:UserInstallation=file://${folder.path}/profile`, "--infilter=MS Word 2007 XML"];
  await runCommand(["soffice", ...flags, "--convert-to", "txt", "--outdir", folder.path, ...paths]);
  return await Promise.all(paths.map((path) => readFile(path.replace(/docx$/, "txt"), "utf8")));
}

async function* samples(): AsyncGenerator<readonly [name: string, bytes: Buffer]> {
  if (sampleFolder === undefined)
    for (const [name, content] of Object.entries(variedDocuments)) yield [`${name}.docx`, wordDocument(...content)];
  else
    for (const name of globSync("*.docx", { cwd: sampleFolder }))
      yield [name, await readFile(join(sampleFolder, name))];
}

describe.skipIf(mustSkipBrowser("the Word editor") || !hasPeers)(
  "the Word editor with LibreOffice and nextcloudcmd",
  () => {
    test("typing into varied documents loses nothing without a warning", async () => {
      const site = await startClusterPage();
      onTestFinished(() => site.stop());
      const { page } = await site.enter();
      // The viewer would take as long to draw each document as the editor does.
      await page.route(/\/docx\.js$/, (route) => route.abort());
      const [typed, results] = ["Qzx", [] as Buffer[]];
      for await (const [name, original] of samples()) {
        await site.cluster.put(name, original);
        await goWithin(page, `/?preview=${(await site.find(`/${name}`))?.entryId}`);
        await page.getByRole("dialog", { name }).getByRole("button", { name: "Edit", exact: true }).click();
        await button(page, "Close the editor").waitFor();
        await page.locator("[aria-busy=false] iframe").waitFor();
        const hasWarning = await page.locator("iframe[inert]").isVisible();
        const warning = hasWarning ? await page.getByRole("dialog", { name: "Edit this document?" }).innerText() : "";
        if (hasWarning) await button(page, "Edit anyway").click();
        // A read-only document has no editable pages.
        if (!warning.includes("restricted")) await focusedPages(page).waitFor();
        expect.soft(await page.locator("header [role=status]").last().innerText(), name).toBe("Saved");
        await page.keyboard.type(typed);
        await button(page, "Close the editor").click();
        await button(page, "Edit").waitFor();
        const saved = must(await site.read(`/${name}`), "the file exists");
        const outcome = { isTyped: wordText(saved).includes(typed), losses: lossesOf(original, saved, typed) };
        if (sampleFolder !== undefined && /also changes|restricted/.test(warning)) console.log(name, warning, outcome);
        else expect.soft(outcome, name).toEqual({ isTyped: true, losses: [] });
        if (sampleFolder === undefined) expect.soft(hasWarning, name).toBe(name === "tracking.docx");
        results.push(saved);
      }
      expect((await readWithLibreOffice(results)).length).toBeGreaterThanOrEqual(30);
    }, 1_200_000);

    test("nobody's text is lost while the leader is killed and a sync client saves the same file", async () => {
      const cluster = await startLocalCluster({ flags: separateProcesses });
      onTestFinished(() => cluster.destroy());
      const admin = await signIn(cluster.origin);
      const workplace = await Workplace.open({ url: cluster.origin, admin });
      onTestFinished(() => workplace.close());
      const { api } = workplace;
      const laptop = await SyncFolder.open(workplace, { program: "nextcloudcmd" });
      const answer = await api.put("Minutes.docx", wordDocument());
      const entryId = BigInt(((await answer.json()) as { entryId: string }).entryId);
      await api.share.setShares({ requestId: randomUUID(), entryId, granteeNames: [admin.email], role: roles.editor });
      expect(await laptop.attempt()).toMatchObject({ code: 0 });

      await using browser = await launchBrowser();
      const { page, context } = await openVisitor(browser, { url: cluster.origin });
      await signInByCookie({ context }, testUser);
      await page.goto(`/shared?preview=${entryId}`);
      await button(page, "Edit").click();
      await focusedPages(page).waitFor();
      await laptop.write("Minutes.docx", wordDocument("<w:p><w:r><w:t>Laptop</w:t></w:r></w:p>"));
      expect((await laptop.attempt()).requests).toContainEqual(expect.objectContaining({ method: "PUT", status: 423 }));
      await laptop.forgetFailures();

      const leader = (await admin.admin.getStatus({})).status?.masters.find(({ role }) => role === "leader");
      const upload = page.waitForRequest((request) => request.method() === "PUT");
      await typeAndSave(page, "before ");
      await upload;
      await cluster.killRole(must(leader, "there is a leader").name);
      await Promise.all([typeAndSave(page, "during "), laptop.attempt()]);
      await untilStatus(page, "Saved");
      await page.keyboard.type("after ");
      await button(page, "Close the editor").click();
      await button(page, "Edit").waitFor();
      await laptop.forgetFailures();
      await laptop.attempt();

      const localFiles = await Promise.all(globSync(laptop.pathOf("*.docx")).map((path) => readFile(path)));
      expect(localFiles.map(wordText).sort()).toEqual(["OriginalLaptop", "before during after Original"]);
      const { versions } = await api.drive.listVersions({ entryId });
      const download = async ({ versionId }: (typeof versions)[number]) =>
        (await context.request.get(`/api/v1/files/${entryId}/content?version=${versionId}`)).body();
      const texts = (await readWithLibreOffice(await Promise.all(versions.map(download)))).map((text) => text.trim());
      expect([texts[0], texts.at(-1)]).toEqual(["before during after Original", "Original"]);
      for (const text of texts) expect(text).toMatch(/Original$/);
    });
  },
);
