import type { Page } from "playwright-core";

/** Replaces each text node with `<font>` elements, as Chrome's translator does. The new text is in upper case. */
export async function translateLikeChrome(page: Page): Promise<void> {
  await page.evaluate(() => {
    const children = [...document.querySelectorAll("body :not(option, svg *)")].flatMap((parent) => [
      ...parent.childNodes,
    ]);
    for (const text of children.filter((node) => node instanceof Text)) {
      const outer = document.createElement("font");
      outer.appendChild(document.createElement("font")).textContent = text.data.toUpperCase();
      text.before(outer);
      text.remove();
    }
  });
}
