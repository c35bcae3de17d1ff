import type { ReactNode } from "react";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { AppPasswords } from "./app-passwords.tsx";
import { Devices } from "./devices.tsx";
import { Lately } from "./lately.tsx";
import { WaysToSignIn } from "./ways-to-sign-in.tsx";
import styles from "./security-page.module.css";

/** `/security`: where the account is signed in, the passwords of programs, sign-in methods, and what happened lately. */
export function SecurityPage(): ReactNode {
  return (
    <Sheet title="Security · Drive" lead={<SheetTitle>Security</SheetTitle>}>
      <div className={styles["page"]} tabIndex={0} role="region" aria-label="Security">
        <div className={styles["columns"]}>
          <div>
            <Devices />
            <AppPasswords />
            <WaysToSignIn />
          </div>
          <Lately />
        </div>
      </div>
    </Sheet>
  );
}
