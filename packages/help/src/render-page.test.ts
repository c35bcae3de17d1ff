import { expect, it } from "vitest";
import { renderPage } from "./render-page.ts";

it.each([
  ["a nested list", "- Share\n  - Link\n- Trash", "Share Link Trash"],
  ["a code block in a list", "- Run\n  ```\n  holdfast\n  ```\n  again", "Run holdfast again"],
])("keeps the words of %s apart for the search", (_name, markdown, text) => {
  const { sections } = renderPage("docs/page.md", "page", `# Title\n\n${markdown}\n`);
  expect(sections.map((section) => section.text)).toEqual([text]);
});
