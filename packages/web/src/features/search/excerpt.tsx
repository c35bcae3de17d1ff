import type { FoundEntry } from "@holdfast/proto/master/v1/entries";
import type { ReactNode } from "react";
import { formatFolderPath } from "../../lib/format.ts";
import type { RowInfo } from "../files/row-source.ts";
import styles from "./search-page.module.css";
import { soughtIn } from "./sought-text.ts";

/** Builds the line below a search result's name. It shows the folder, and an excerpt if the file's content matches. */
export function infoOf({ folderPath, excerpt }: FoundEntry): RowInfo {
  const place = formatFolderPath(folderPath);
  if (excerpt.length === 0) return { note: place };
  const drawNote = (): ReactNode => (
    <span className={styles["found"]}>
      <span className={styles["place"]}>{place}</span>
      <span dir="auto">
        {excerpt.map(({ text, isMatch }, at) =>
          isMatch ? <mark key={at}>{text}</mark> : <span key={at}>{text}</span>,
        )}
      </span>
    </span>
  );
  return { note: `${place}\n${excerpt.map(({ text }) => text).join("")}`, place, drawNote, sought: soughtIn(excerpt) };
}
