import DOMPurify, { type Config } from "dompurify";

/** Allows text, tables, pictures and links; no scripts, forms, styles or media. */
const allowed: Config = {
  USE_PROFILES: { html: true },
  FORBID_TAGS: ["style", "form", "button", "select", "textarea", "audio", "video", "source", "template", "dialog"],
  FORBID_ATTR: ["style", "srcset", "background", "usemap", "popover", "popovertarget"],
  // Puts `anchorPrefix` before ids and names, so that none takes the place of one of the page.
  SANITIZE_NAMED_PROPS: true,
  ALLOW_DATA_ATTR: false,
  RETURN_DOM_FRAGMENT: true,
};

/** What the ids and names in sanitised HTML begin with. */
export const anchorPrefix = "user-content-";

const purifier = DOMPurify(window);
purifier.addHook("afterSanitizeAttributes", (node) => {
  if (node instanceof HTMLAnchorElement) {
    node.target = "_blank";
    node.rel = "noopener noreferrer";
  }
  // No image may load automatically, because its server would learn who reads the file. Its URL is kept in
  // `data-source`.
  if (node instanceof HTMLImageElement) {
    const source = node.getAttribute("src") ?? "";
    if (!source.startsWith("data:image/")) {
      node.removeAttribute("src");
      node.dataset["source"] = source;
    }
    node.alt ||= "";
  }
  // The remaining input elements are checkboxes of task lists.
  if (node instanceof HTMLInputElement) {
    node.type = "checkbox";
    node.disabled = true;
    node.ariaLabel = node.checked ? "Done" : "To do";
  }
});

/** Sanitises untrusted HTML. Always use this function for HTML from users' files. */
export function safeFragment(html: string): DocumentFragment {
  return purifier.sanitize(html, allowed) as unknown as DocumentFragment;
}
