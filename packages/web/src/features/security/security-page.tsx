import type { ReactNode } from "react";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { AppPasswords } from "./app-passwords.tsx";
import { Devices } from "./devices.tsx";
import { ProtectionSummary } from "./protection-summary.tsx";
import { RecentActivity } from "./recent-activity.tsx";
import { SignInMethods } from "./sign-in-methods.tsx";
import { SuspendedCredentials } from "./suspended-credentials.tsx";
import styles from "./security-page.module.css";

/** `/security`: where the account is signed in, the passwords and keys of programs, sign-in methods, and its recent activity. */
export function SecurityPage(): ReactNode {
  return (
    <Sheet title="Security · Holdfast" lead={<SheetTitle>Security</SheetTitle>}>
      <div className={styles["page"]} tabIndex={0} role="region" aria-label="Security">
        <ProtectionSummary />
        <div className={styles["columns"]}>
          <div>
            <SuspendedCredentials />
            <Devices />
            <AppPasswords kind="password" />
            <AppPasswords kind="s3Key" />
            <SignInMethods />
          </div>
          <RecentActivity />
        </div>
      </div>
    </Sheet>
  );
}
