import type { ReactNode } from "react";
import styles from "./form.module.css";

interface WhereFieldProps {
  readonly isHere: boolean;
  readonly onChange: (isHere: boolean) => void;
}

/** Lets the user choose between this machine and another one for a new node. */
export function WhereField({ isHere, onChange }: WhereFieldProps): ReactNode {
  return (
    <fieldset className={styles["group"]}>
      <legend>Where</legend>
      <label className={styles["choice"]}>
        <input type="radio" name="where" checked={!isHere} onChange={() => onChange(false)} />
        <span>
          On another machine <span>by a command that works once</span>
        </span>
      </label>
      <label className={styles["choice"]}>
        <input type="radio" name="where" checked={isHere} onChange={() => onChange(true)} />
        <span>
          On this machine <span>one more node beside the others</span>
        </span>
      </label>
    </fieldset>
  );
}
