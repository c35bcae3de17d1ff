import { ShieldAlert, ShieldCheck } from "lucide-react";
import type { ReactNode } from "react";
import { judgeProtection } from "./model/protection.ts";
import styles from "./security-page.module.css";
import { useAuthenticator, usePasskeys } from "./security-queries.ts";

/**
 * Says how well the account is protected. An empty box reserves the space until that is known; the rows below report
 * errors.
 */
export function ProtectionSummary(): ReactNode {
  const { data: passkeys } = usePasskeys();
  const { data: authenticator } = useAuthenticator();
  if (passkeys === undefined || authenticator === undefined) return <div className={styles["summary"]} />;
  const { isGood, title, detail } = judgeProtection({
    ...authenticator,
    hasAuthenticator: authenticator.isSet,
    passkeyCount: passkeys.passkeys.length,
  });
  const Icon = isGood ? ShieldCheck : ShieldAlert;
  return (
    <div className={`${styles["summary"]} ${isGood ? styles["good"] : styles["weak"]}`}>
      <Icon size={28} strokeWidth={1.5} aria-hidden />
      <div className={styles["words"]}>
        <p>{title}</p>
        <small>{detail}</small>
      </div>
    </div>
  );
}
