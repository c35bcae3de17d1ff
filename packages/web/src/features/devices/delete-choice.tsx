import type { ReactNode } from "react";
import styles from "./devices.module.css";

interface DeleteChoiceProps {
  readonly isChecked: boolean;
  readonly onChange: (isChecked: boolean) => void;
}

/** The checkbox that lets a device's app password delete files permanently. */
export function DeleteChoice({ isChecked, onChange }: DeleteChoiceProps): ReactNode {
  return (
    <label className={styles["choice"]}>
      <input type="checkbox" checked={isChecked} onChange={(event) => onChange(event.target.checked)} />
      Let it empty the trash and delete permanently
    </label>
  );
}
