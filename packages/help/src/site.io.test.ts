import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { generatedPagesOf, readSite, searchedSectionsOf } from "./node/site.ts";
import { createSearch } from "./search.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const site = await readSite(root);

/** Every path that can follow "/help/" in a URL, with and without an anchor. */
const targets = new Set([
  ...site.attachments,
  ...site.pages.flatMap(({ sitePath, sections }) => [
    sitePath,
    ...sections.map(({ anchor }) => `${sitePath}#${anchor}`),
  ]),
]);

test("every link in the documentation leads to an existing page and heading", () => {
  const broken = site.pages.flatMap(({ sitePath, html }) =>
    [...html.matchAll(/(?:href|src)="(?:\/help\/([^"]*)|(#[^"]*))"/g)]
      .map(([, target, ownAnchor]) => target ?? `${sitePath}${ownAnchor}`)
      .filter((target) => !targets.has(target))
      .map((target) => `${sitePath} links to ${target}`),
  );
  expect(broken).toEqual([]);
});

test("every page of the documentation that the product refers to exists", () => {
  const files = execFileSync("git", ["ls-files", "packages/*/src/*.ts", "packages/*/src/*.tsx"], { cwd: root });
  const reference = /(?:\/help\/|docs\/|")((?:tutorial|how-to|administration|reference|explanation)\/[\w/#.-]*\w)/g;
  const broken = String(files)
    .trim()
    .split("\n")
    .filter((file) => !file.includes(".test."))
    .flatMap((file) =>
      [...readFileSync(path.join(root, file), "utf8").matchAll(reference)]
        .map(([, target = ""]) => target.replace(/(README)?\.md/, ""))
        .filter((target) => !targets.has(target))
        .map((target) => `${file} refers to ${target}`),
    );
  expect(broken).toEqual([]);
});

test("the home page links to every guide", () => {
  const home = site.pages.find(({ sitePath }) => sitePath === "")?.html;
  const guides = site.pages.filter(({ sitePath }) => /^(tutorial|how-to|administration|explanation)\//.test(sitePath));
  expect(guides.map(({ sitePath }) => sitePath).filter((guide) => !home?.includes(`"/help/${guide}"`))).toEqual([]);
});

const search = createSearch(searchedSectionsOf(site));

test.each([
  ["settings", "setting"],
  ["warnings", "warning"],
  ["addresses", "address"],
  ["copied", "copies"],
])("searches for %j and %j find the same sections", (left, right) => {
  expect(search(left)).not.toEqual([]);
  expect(search(left)).toEqual(search(right));
});

test("a folder without a README gets a page that lists its contents", () => {
  const pages = generatedPagesOf(site);
  expect(pages.find(({ sitePath }) => sitePath === "how-to/")?.html).toContain('href="/help/how-to/share-with-a-link"');
  expect(pages.map(({ sitePath }) => sitePath)).toContain("not-found");
});

test.each([
  ["how do I add users", "administration/add-users"],
  ["2FA", "how-to/secure-your-account"],
  ["two-factor authentcation", "how-to/secure-your-account"],
  ["replace a dead server", "administration/replace-a-failed-machine"],
  ["import from Google Drive", "how-to/migrate-to-holdfast"],
  ["undelete a file", "how-to/restore-deleted-files"],
  ["SMTP", "administration/set-up-email"],
  ["password protected link", "how-to/share-with-a-link"],
  ["overwrote a file", "how-to/restore-an-earlier-version"],
  ["second server", "administration/add-machines"],
])("a search for %j finds %s among the first three results", (query, sitePath) => {
  expect(
    search(query)
      .slice(0, 3)
      .map((hit) => hit.sitePath),
  ).toContain(sitePath);
});
