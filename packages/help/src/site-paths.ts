import path from "node:path";

/** The published files outside `docs/`, with their paths in the site. */
const pagesOutsideDocs: Readonly<Record<string, string>> = {
  "README.md": "about",
  "ARCHITECTURE.md": "internals/architecture",
  "CHANGELOG.md": "changelog",
  "CONTRIBUTING.md": "internals/contributing",
  "GLOSSARY.md": "reference/glossary",
  "SECURITY.md": "explanation/security",
  "compose/README.md": "administration/try-with-docker-compose",
};

/** The published Markdown files that are not in `docs/`, relative to the repository. */
export const filesOutsideDocs: readonly string[] = Object.keys(pagesOutsideDocs);

/**
 * Returns the path below `/help/` at which a repository file is published, or undefined if the file is not published.
 * The ".md" extension is dropped, and a README is published at its folder's path, with a trailing slash.
 */
export function sitePathOf(file: string): string | undefined {
  if (!file.startsWith("docs/")) return pagesOutsideDocs[file];
  return file.slice("docs/".length).replace(/(README)?\.md$/, "");
}

/** Returns the name of the HTML file for the page at this path. Gateways apply the same rule to the URL. */
export function htmlFileOf(sitePath: string): string {
  return sitePath === "" || sitePath.endsWith("/") ? `${sitePath}index.html` : `${sitePath}.html`;
}

/**
 * Converts the target of a link in the Markdown file `from` to a URL. Returns undefined if the target is a file that is
 * not published, such as source code.
 */
export function urlOfLink(from: string, target: string): string | undefined {
  if (/^([a-z]+:|#)/.test(target)) return target;
  const [file = "", anchor] = target.split("#");
  const sitePath = sitePathOf(path.posix.join(path.posix.dirname(from), file));
  if (sitePath === undefined) return undefined;
  return anchor === undefined ? `/help/${sitePath}` : `/help/${sitePath}#${anchor}`;
}
