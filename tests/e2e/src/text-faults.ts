import type { Page } from "playwright-core";

/**
 * Finds clipped or untranslated text on a page that is displayed in the pseudo-language. The pseudo-language has no
 * ASCII letters, so any ASCII word counts as untranslated unless it appears, in lower case, in `allowedWords`.
 */
export function findTextFaults(page: Page, allowedWords: readonly string[]): Promise<string[]> {
  return page.evaluate((allowed) => {
    const faults = new Set<string>();
    const checkWords = (text: string): void => {
      const words = text.replaceAll(/\S*[@/.]\S+/g, "").match(/(?<![\p{L}\d])[a-z]{3,}(?![\p{L}\d])/giu) ?? [];
      if (words.some((word) => !allowed.includes(word.toLowerCase()))) faults.add(`untranslated: ${text.trim()}`);
    };
    const isOutside = (inner: DOMRect, outer: DOMRect) => inner.left < outer.left - 1 || inner.right > outer.right + 1;
    const isClipped = (box: DOMRect, element: Element | null): boolean => {
      if (element === null) return isOutside(box, new DOMRect(0, 0, document.documentElement.clientWidth));
      const { overflowX, overflowY, position, flexWrap, display, clipPath } = getComputedStyle(element);
      // Text that is only for screen readers is clipped on purpose.
      if (clipPath !== "none") return false;
      // A row of filters or tabs can be scrolled sideways by design.
      const isRow = display === "flex" && flexWrap === "nowrap" && element.clientHeight < 80;
      if (overflowX === "auto" && isRow) return false;
      const bounds = element.getBoundingClientRect();
      if ((overflowX !== "visible" || element.matches("button")) && isOutside(box, bounds)) return true;
      if (overflowY === "hidden" && box.bottom > bounds.bottom + 3 && element.clientHeight < 200) return true;
      return isClipped(box, position === "fixed" ? null : element.parentElement);
    };
    const isChecked = (element: Element) =>
      element.checkVisibility({ visibilityProperty: true }) &&
      element.closest("code, kbd, pre, [translate=no]") === null;

    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode() !== null) {
      const { parentElement: parent, textContent: text } = walker.currentNode;
      if (parent === null || text === null || !isChecked(parent)) continue;
      checkWords(text);
      // File names and other user data may be shortened. The skip link stays off screen until it has the focus.
      if (!text.includes("á") || parent.closest(".visually-hidden, a[href='#view']") !== null) continue;
      const range = document.createRange();
      range.selectNode(walker.currentNode);
      if (isClipped(range.getBoundingClientRect(), parent)) faults.add(`clipped: ${text.trim()}`);
    }
    for (const name of ["aria-label", "title", "placeholder", "data-tip"])
      for (const element of [...document.querySelectorAll(`[${name}]`)].filter(isChecked))
        checkWords(element.getAttribute(name) ?? "");
    checkWords(document.title);
    return [...faults];
  }, allowedWords);
}
