import type { ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { AppPasswords } from "./app-passwords.tsx";
import { AuditNotice } from "./audit-notice.tsx";
import { Devices } from "./devices.tsx";
import { ProtectionSummary } from "./protection-summary.tsx";
import { RecentActivity } from "./recent-activity.tsx";
import styles from "./security-page.module.css";
import { SignInMethods } from "./sign-in-methods.tsx";
import { SuspendedCredentials } from "./suspended-credentials.tsx";

/** `/security`: the account's signed-in devices, app passwords, S3 keys, sign-in methods and recent activity. */
export function SecurityPage(): ReactNode {
  return (
    <Sheet title={pageTitle(t("Security"))} lead={<SheetTitle>{t("Security")}</SheetTitle>}>
      <div className={styles.page} tabIndex={0} role="region" aria-label={t("Security")}>
        <ProtectionSummary />
        <div className={styles.columns}>
          <div>
            <SuspendedCredentials />
            <Devices />
            <AppPasswords kind="password" />
            <AppPasswords kind="s3Key" />
            <SignInMethods />
            <AuditNotice />
          </div>
          <RecentActivity />
        </div>
      </div>
    </Sheet>
  );
}
