import type { ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { useQuery } from "../../lib/query.ts";
import { audit } from "./audit-client.ts";
import styles from "./security-page.module.css";

/** Tells users that their actions are recorded. It shows nothing while the audit log is off. */
export function AuditNotice(): ReactNode {
  const { data } = useQuery({ queryKey: ["isAuditLogOn"], queryFn: () => audit.isAuditLogOn({}) });
  if (data?.isOn !== true) return null;
  return (
    <p className={styles.quiet}>
      {t(
        "Your organisation keeps an audit log. It records your sign-ins, your IP address, and the files that you open, download or change.",
      )}
    </p>
  );
}
