import type { ReactNode } from "react";
import styles from "./preparing.module.css";

/** Explains a wait for the server, on top of the viewer's content. It appears only if the wait is noticeable. */
export function Preparing({ text }: { readonly text: string }): ReactNode {
  return (
    <div className={styles.preparing} role="status">
      {text}
      <progress aria-hidden />
    </div>
  );
}
