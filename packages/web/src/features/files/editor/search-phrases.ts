import { EditorView, type EditorViewConfig } from "@codemirror/view";
import { t } from "../../../lib/i18n.ts";

type Extension = NonNullable<EditorViewConfig["extensions"]>;

/** The part of CodeMirror's `EditorState` class that accepts translations. */
interface EditorStateClass {
  readonly phrases: { of(translations: Readonly<Record<string, string>>): Extension };
}

/** The keys are CodeMirror's own English texts. CodeMirror replaces "$" with a number. */
const translations = {
  Find: t("Find"),
  Replace: t("Replace with"),
  next: t("Next"),
  previous: t("Previous"),
  all: t("Select all"),
  "match case": t("Match case"),
  regexp: t("Regular expression"),
  "by word": t("Whole words"),
  replace: t("Replace"),
  "replace all": t("Replace all"),
  close: t("Close the search"),
  "Go to line": t("Go to line"),
  go: t("Go to line"),
  // The remaining texts are not displayed. They are announcements for screen readers.
  "current match": t("Current match"),
  "on line": t("on line"),
  "replaced match on line $": t("Replaced the match on line {line}", { line: "$" }),
  "replaced $ matches": t("Matches replaced: {count}", { count: "$" }),
  "Selection deleted": t("Selection deleted"),
};

/** Returns the CodeMirror extension that translates the search panel and the announcements for screen readers. */
export function searchPhrases(): Extension {
  // `@codemirror/state` is only an indirect dependency, so the class is taken from the state of a temporary view.
  const view = new EditorView();
  const { phrases } = view.state.constructor as unknown as EditorStateClass;
  view.destroy();
  return phrases.of(translations);
}
