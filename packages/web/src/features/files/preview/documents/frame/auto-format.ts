/** Turns typed list markers into lists and typed URLs into links, as Word does. The editor's library does neither. */
import type { DocxEditorInstance } from "@docx-editor.dev/core/editor";
import { paragraphTextOf } from "@docx-editor.dev/core/store";

type AutoFormat = { readonly list: "bullet" | "ordered" } | { readonly url: string; readonly start: number };

/** Decides what the text between the start of a paragraph and the caret becomes when the user ends the word. */
export function autoFormatOf(typed: string): AutoFormat | undefined {
  if (/^([-*]|1\.)$/.test(typed)) return { list: typed === "1." ? "ordered" : "bullet" };
  // Punctuation at the end belongs to the sentence.
  const found = /(?<=^|[\s(])(https?:\/\/\S*[^\s.,;:!?)])[.,;:!?)]*$/.exec(typed);
  return found?.[1] === undefined ? undefined : { url: found[1], start: found.index };
}

/** Applies `autoFormatOf` before the library inserts a space or a paragraph. */
export function formatWhileTyping(editor: DocxEditorInstance): void {
  const { surface } = editor;
  if (surface === null) return;
  const format = (event: Event) => {
    if (!(event.target instanceof HTMLElement && event.target.isContentEditable)) return;
    surface.flushPendingInput();
    const { head } = surface.state().selection;
    const at = (offset: number) => ({ ...head, offset });
    const typed = paragraphTextOf(surface.session.part(), head.paragraphId)?.slice(0, head.offset) ?? "";
    const found = editor.snapshot().selectionCollapsed ? autoFormatOf(typed) : undefined;
    if (found === undefined) return;
    if ("url" in found) {
      if (surface.hyperlinks.linkAtCaret() !== null) return;
      surface.setSelection({ anchor: at(found.start), head: at(found.start + found.url.length) });
      surface.hyperlinks.applyHyperlink({ url: found.url });
      surface.setSelection({ anchor: head, head });
    } else if (event instanceof InputEvent && !surface.isListParagraph()) {
      event.preventDefault();
      event.stopPropagation();
      surface.setSelection({ anchor: at(0), head });
      surface.deleteBackward();
      editor.exec({ type: "toggleList", kind: found.list });
    }
  };
  addEventListener("beforeinput", (event) => event.data === " " && !event.isComposing && format(event), true);
  addEventListener("keydown", (event) => event.key === "Enter" && !event.isComposing && format(event), true);
}
