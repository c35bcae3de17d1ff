/** Tells the user about the content of an Office file that its pages do not show, and lists that content. */
import type { ReactNode } from "react";
import { formatList } from "../../../../lib/format.ts";
import { t } from "../../../../lib/i18n.ts";
import styles from "./hidden-content.module.css";
import { listLengthMax, type HiddenContent, type HiddenItem } from "./messages.ts";

interface NoteProps {
  readonly content: HiddenContent | undefined;
  readonly isShown: boolean;
  readonly onChange: (isShown: boolean) => void;
}

/** Says, for example, "This document has tracked changes and 1 comment", with a button that shows them. */
export function HiddenContentNote({ content, isShown, onChange }: NoteProps): ReactNode {
  const names = content === undefined ? [] : namesOf(content);
  if (names.length === 0) return null;
  return (
    <p className={styles.note}>
      <span role="status">{t("This document has {content}.", { content: formatList(names) })}</span>{" "}
      <button type="button" aria-expanded={isShown} onClick={() => onChange(!isShown)}>
        {isShown ? t("Hide") : t("Show")}
      </button>
    </p>
  );
}

function namesOf({ hasTrackedChanges, comments, hiddenTexts, speakerNotes, hiddenSheets }: HiddenContent): string[] {
  const count = comments.length;
  return [
    hasTrackedChanges && t("tracked changes"),
    count === listLengthMax && t("at least {count, number} comments", { count }),
    count > 0 && count < listLengthMax && t("{count, plural, one {# comment} other {# comments}}", { count }),
    hiddenTexts.length > 0 && t("hidden text"),
    speakerNotes.length > 0 && t("speaker notes"),
    hiddenSheets.length > 0 &&
      t("{count, plural, one {# hidden sheet} other {# hidden sheets}}", { count: hiddenSheets.length }),
  ].filter((name) => name !== false);
}

/** Shows a document, with the lists of its hidden content beside it if `content` is set. */
export function WithHiddenContent(props: {
  readonly content: HiddenContent | undefined;
  readonly className?: string | undefined;
  readonly children: ReactNode;
}): ReactNode {
  const { comments = [], hiddenTexts = [], speakerNotes = [], hiddenSheets = [] } = props.content ?? {};
  return (
    <div className={`${styles.columns} ${props.className ?? ""}`}>
      {props.children}
      <aside className={styles.lists} tabIndex={0} aria-label={t("Comments and hidden content")}>
        <DocumentComments comments={comments} />
        <Items title={t("Hidden text")} items={hiddenTexts} />
        <Items title={t("Speaker notes")} items={speakerNotes} />
        <Items title={t("Hidden sheets")} items={hiddenSheets} />
      </aside>
    </div>
  );
}

/** Lists the comments that are stored inside a file. */
export function DocumentComments({ comments }: { readonly comments: readonly HiddenItem[] }): ReactNode {
  return <Items title={t("Comments in the document (read-only)")} items={comments} />;
}

function Items({ title, items }: { readonly title: string; readonly items: readonly HiddenItem[] }): ReactNode {
  if (items.length === 0) return null;
  return (
    <section className={styles.items}>
      <h3>{title}</h3>
      <ul>
        {items.map(({ author, place, slide, text }, position) => (
          <li key={position} dir="auto">
            <b>{author}</b>
            <blockquote>{slide === undefined ? place : t("Slide {number}", { number: slide })}</blockquote>
            <p>{text}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}
