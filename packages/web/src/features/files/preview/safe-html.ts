import DOMPurify, { type Config } from "dompurify";
import { t } from "../../../lib/i18n.ts";

/** Allows text, tables, images and links. Scripts, forms, styles, audio and video are removed. */
const allowed: Config = {
  USE_PROFILES: { html: true },
  FORBID_TAGS: ["style", "form", "button", "select", "textarea", "audio", "video", "source", "template", "dialog"],
  FORBID_ATTR: ["style", "srcset", "background", "usemap", "popover", "popovertarget"],
  // Adds `anchorPrefix` to all ids and names, so that they cannot collide with those of the web app.
  SANITIZE_NAMED_PROPS: true,
  ALLOW_DATA_ATTR: false,
  RETURN_DOM_FRAGMENT: true,
};

/** The prefix of all ids and names in sanitised HTML. */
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
    node.ariaLabel = node.checked ? t("Task completed") : t("To do");
  }
});

/** Sanitises untrusted HTML. Always use this function for HTML from users' files. */
export function safeFragment(html: string): DocumentFragment {
  return purifier.sanitize(html, allowed) as unknown as DocumentFragment;
}
