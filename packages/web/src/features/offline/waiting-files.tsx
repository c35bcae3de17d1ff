import type { ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { useQuery } from "../../lib/query.ts";
import styles from "../auth/auth.module.css";
import { hasCopiesFromHere } from "../upload/saved-batches.ts";
import { findShare } from "./kept-files.ts";

/** Says on the sign-in page which files are waiting in this browser. */
export function WaitingFiles(): ReactNode {
  const { data: hasShare } = useQuery({ queryKey: ["share"], queryFn: async () => (await findShare()) !== undefined });
  const text = hasCopiesFromHere()
    ? t(
        "Some files have not been uploaded yet. They are deleted from this browser if you sign in with another account.",
      )
    : hasShare === true && t("Sign in to upload the files that you have shared.");
  return (
    text && (
      <p className={styles.lead} role="status">
        {text}
      </p>
    )
  );
}
