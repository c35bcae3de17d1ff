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

interface LongFieldProps {
  readonly text: string;
  readonly onChange: (text: string) => void;
}

/**
 * The field for a long text. A `<textarea>` lays out all its lines, which takes seconds, whereas CodeMirror lays out
 * only the visible ones. The browser cannot search those, so the field has its own search.
 */
export function LongField({ text, onChange }: LongFieldProps): ReactNode {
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
