import { cp, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { ensurePageBuilt } from "./page-build.ts";

const checkout = path.resolve(import.meta.dirname, "../../..");
let root = "";

const smallPage = {
  "index.html": '<link rel="stylesheet" href="/small.css" /><script type="module" src="/small.js"></script>',
  "small.css": "body { margin: 0; }",
  "small.js": 'document.title = "small";',
  "vite.config.ts": "export default {};",
};

/** Creates a checkout that uses this checkout's dependencies. Only the soak builds the real web app. */
beforeAll(async () => {
  root = await mkdtemp(path.join(tmpdir(), "holdfast-page-"));
  const documents = (await readdir(checkout)).filter((name) => name.endsWith(".md"));
  for (const name of ["pnpm-lock.yaml", "tsconfig.base.json", "tsconfig.web.json", "compose", "docs", ...documents])
    await cp(path.join(checkout, name), path.join(root, name), { recursive: true });
  for (const name of ["web", "proto", "base", "text", "help", "i18n"]) {
    const [from, to] = [checkout, root].map((place) => path.join(place, "packages", name)) as [string, string];
    const isSource = (file: string): boolean => !/\/(node_modules|dist|\.holdfast)$/.test(file);
    await cp(from, to, { recursive: true, filter: isSource });
    await mkdir(path.join(from, "node_modules"), { recursive: true });
    await symlink(path.join(from, "node_modules"), path.join(to, "node_modules"));
  }
  if (inject("isSoak")) return;
  for (const [name, text] of Object.entries(smallPage)) await writeFile(path.join(root, "packages/web", name), text);
});
afterAll(async () => rm(root, { recursive: true, force: true }));

/** Reads the files that the built web app refers to. */
async function readPage(folder: string): Promise<readonly Buffer[]> {
  const page = await readFile(path.join(folder, "index.html"), "utf8");
  const names = [...page.matchAll(/"\/(assets\/[^"]+)"/g)].map(([, name = ""]) => name);
  expect(names.length).toBeGreaterThan(1);
  return Promise.all(names.map((name) => readFile(path.join(folder, name))));
}

test("concurrent builds of the web app always leave a complete build", async () => {
  const reports: string[] = [];
  const folderIds = new Set<number>();
  const build = async (): Promise<void> => {
    const folder = await ensurePageBuilt(root, process.execPath, (line) => void reports.push(line));
    folderIds.add((await stat(folder)).ino);
    await readPage(folder);
  };
  await Promise.all([build(), build()]);
  expect(reports).toHaveLength(2);
  // The second build must leave the first in place, because the folder is missing for a moment while it is replaced.
  expect(folderIds.size).toBe(1);
  await build();
  expect(reports).toHaveLength(2);
  expect(await readFile(path.join(root, "packages/web/dist/help/index.html"), "utf8")).toContain("Holdfast Help");
});
