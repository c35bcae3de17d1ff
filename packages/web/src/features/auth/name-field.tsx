import type { ReactNode } from "react";
import styles from "./auth.module.css";

/** The field in which the user of a new account enters their name. */
export function NameField({ name = "" }: { readonly name?: string }): ReactNode {
  return (
    <div className={styles["field"]}>
      <label htmlFor="name">Your name</label>
      <input id="name" name="name" type="text" autoComplete="name" defaultValue={name} autoFocus={name === ""} />
    </div>
  );
}
