import { useState, type ComponentProps, type ReactNode } from "react";
import styles from "./password-input.module.css";

/** An input for a password, with a button that shows what was typed. */
export function PasswordInput(props: Omit<ComponentProps<"input">, "type">): ReactNode {
  const [isShown, setShown] = useState(false);
  return (
    <div className={styles["frame"]}>
      {/* Spell checking is off, because some browsers send the checked text to their vendor. */}
      <input
        {...props}
        type={isShown ? "text" : "password"}
        spellCheck={false}
        autoCapitalize="none"
        autoCorrect="off"
      />
      <button
        type="button"
        className={styles["toggle"]}
        // This keeps the focus in the input, so that a phone's keyboard stays open.
        onMouseDown={(event) => event.preventDefault()}
        onClick={() => setShown(!isShown)}
      >
        {isShown ? "Hide" : "Show"}
        <span className="visually-hidden"> password</span>
      </button>
    </div>
  );
}
