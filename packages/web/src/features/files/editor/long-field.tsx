import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { search, searchKeymap } from "@codemirror/search";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { useEffect, useRef, type ReactNode } from "react";
import styles from "./editor.module.css";

const theme = EditorView.theme({
  "&": { height: "100%" },
  "&.cm-focused": { outline: "0" },
  ".cm-scroller": { font: "inherit" },
  ".cm-content": { padding: "16px 8px", caretColor: "var(--text)" },
  ".cm-gutters, .cm-panels": { border: "0", background: "var(--sunken)", color: "var(--muted)" },
  ".cm-panels": { font: "14px/20px var(--sans)" },
  ".cm-textfield, .cm-button": { background: "var(--surface)", color: "var(--text)", fontSize: "13px" },
});

/**
 * The field for a long text. A `<textarea>` lays out all its lines, which takes seconds; this one only those in view. So
 * the browser can't search it, and it has a search of its own.
 */
export function LongField({
  text,
  onChange,
}: {
  readonly text: string;
  readonly onChange: (text: string) => void;
}): ReactNode {
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (place.current === null) return undefined;
    const view = new EditorView({
      parent: place.current,
      doc: text,
      extensions: [
        theme,
        lineNumbers(),
        history(),
        search({ top: true }),
        // An Esc that closes the search must not close the editor.
        keymap.of([
          ...searchKeymap.map((key) => ({ ...key, stopPropagation: true })),
          ...historyKeymap,
          ...defaultKeymap,
        ]),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": "Text", tabindex: "0" }),
        EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
      ],
    });
    view.focus();
    return () => view.destroy();
  }, [text, onChange]);
  return <div ref={place} className={`${styles["field"]} ${styles["long"]}`} />;
}
