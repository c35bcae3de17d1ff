import { escapeHtml, type Page } from "./render-page.ts";

/** A group of links in the navigation. Each group corresponds to a heading on the documentation's home page. */
export interface NavigationGroup {
  /** The heading as HTML. */
  readonly heading: string;
  readonly links: readonly { readonly url: string; readonly label: string }[];
}

/** Derives the navigation from the home page, so that the order of the pages is written down only once. */
export function navigationOf(home: Page): readonly NavigationGroup[] {
  const groups = home.html.split(/<h[23] [^>]*>/).slice(1);
  return groups
    .map((html) => ({
      heading: html.slice(0, html.search(/<\/h[23]>/)),
      links: [...html.matchAll(/<li><a href="([^"]+)">(.*?)<\/a>/g)].map(([, url = "", label = ""]) => ({
        url,
        label,
      })),
    }))
    .filter(({ links }) => links.length > 0);
}

/** Returns the complete HTML document for a page. The gateway makes its URLs relative, so it works below any path. */
export function renderDocument(page: Page, navigation: readonly NavigationGroup[]): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="robots" content="noindex">
<title>${escapeHtml(page.title)} – Holdfast Help</title>
<link rel="icon" href="/favicon.svg" type="image/svg+xml">
<link rel="stylesheet" href="/help/help.css">
<script src="/theme.js"></script>
<script type="module" src="/help/help.js"></script>
</head>
<body>
<header>
<a class="home" href="/help/">Holdfast Help</a>
<form role="search">
<input type="search" aria-label="Search the documentation" placeholder="Search the documentation" autocomplete="off">
<div class="results" hidden><p role="status"></p><ol></ol></div>
</form>
<a href="/">Back to your files</a>
</header>
<main>${page.html}</main>
<nav aria-label="Documentation">${navigation.map((group) => renderGroup(group, page)).join("")}</nav>
</body>
</html>
`;
}

function renderGroup({ heading, links }: NavigationGroup, page: Page): string {
  const isCurrent = (url: string): boolean => url === `/help/${page.sitePath}`;
  const items = links.map(
    ({ url, label }) => `<li><a href="${url}"${isCurrent(url) ? ' aria-current="page"' : ""}>${label}</a></li>`,
  );
  const isOpen = links.some(({ url }) => isCurrent(url));
  return `<details${isOpen ? " open" : ""}><summary>${heading}</summary><ul>${items.join("")}</ul></details>`;
}
