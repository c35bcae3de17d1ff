import type { ReactNode } from "react";
import styles from "./devices.module.css";

interface DeleteChoiceProps {
  readonly isChecked: boolean;
  readonly onChange: (isChecked: boolean) => void;
}

/** Whether a device's app password may delete permanently. */
export function DeleteChoice({ isChecked, onChange }: DeleteChoiceProps): ReactNode {
  return (
    <label className={styles["choice"]}>
      <input type="checkbox" checked={isChecked} onChange={(event) => onChange(event.target.checked)} />
      Let it empty the trash and delete permanently
    </label>
  );
}
