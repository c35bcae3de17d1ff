import { isHoldfastError } from "@holdfast/base";
import type { ReactNode } from "react";
import { problemOf } from "../../lib/query.ts";
import styles from "./teams.module.css";

/**
 * Shows an error. For some kinds of error, the standard advice is about uploads and files, so only the server's message
 * is shown.
 */
export function TransferProblem({ error }: { readonly error: Error | null }): ReactNode {
  const isPlain = isHoldfastError(error, "notFound", "quotaExceeded", "denied");
  return (
    <p role="alert" className={styles["problem"]}>
      {isPlain ? error.message : problemOf(error)}
    </p>
  );
}
