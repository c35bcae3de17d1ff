import { sumOf } from "@holdfast/base";
import type { ReactNode } from "react";
import styles from "./documents.module.css";
import type { TextSection } from "./use-reading.ts";

/** Tables for more text than this would block the page noticeably. */
const tabledLengthMax = 100_000;

const titlePrefixes: Readonly<Record<string, string>> = {
  page: "Page",
  slide: "Slide",
  notes: "Notes",
  attachment: "Attachment",
};

interface Props {
  readonly name: string;
  readonly sections: readonly TextSection[];
  /** A note about what this view omits. */
  readonly note: string;
  /** Goes back to the drawn document. */
  readonly onBack: (() => void) | undefined;
}

/** The text that the gateway has read from a document. */
export function DocumentText({ name, sections, note, onBack }: Props): ReactNode {
  const hasTables = sumOf(sections, ({ text }) => text.length) <= tabledLengthMax;
  return (
    <div className={styles["reading"]} tabIndex={0} role="region" aria-label={name}>
      <p className={styles["note"]}>
        {note}{" "}
        {onBack !== undefined && (
          <button type="button" onClick={onBack}>
            Show the document
          </button>
        )}
      </p>
      <div className={styles["sheet"]}>
        {sections.map(({ kind, title, text }, position) => {
          const heading = `${titlePrefixes[kind] ?? ""} ${title}`.trim();
          return (
            <section key={position}>
              {heading !== "" && <h3 dir="auto">{heading}</h3>}
              {kind === "sheet" && hasTables ? <Cells text={text} /> : <p className={styles["words"]}>{text}</p>}
            </section>
          );
        })}
      </div>
    </div>
  );
}

function Cells({ text }: { readonly text: string }): ReactNode {
  return (
    <table>
      <tbody>
        {text.split(/\n+/).map((line, row) => (
          <tr key={row}>
            {line.split("\t").map((cell, column) => (
              <td key={column}>{cell}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
