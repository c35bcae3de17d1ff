import { isHoldfastError } from "@holdfast/base";
import { useRouter } from "@tanstack/react-router";
import { useEffect, type ReactNode } from "react";
import { isSignOutPending } from "../features/auth/session.ts";
import { explainFailure, isRetryable } from "../lib/failure.ts";
import { t } from "../lib/i18n.ts";
import { after } from "../lib/time.ts";
import { Button } from "../ui/button.tsx";
import { Logo } from "../ui/logo.tsx";
import { isAdminPath } from "./shell.tsx";
import styles from "./start-failure.module.css";

const retryMs = 3000;

/** Without a leader, no session can be checked, so administrators see this instead of the overview. */
const clusterDown = {
  title: "The cluster is not responding",
  advice: "Check that Holdfast is running on the machines that have a master, and that the network works.",
};

/** The error page for when the session cannot be loaded. It retries automatically while the cluster is unreachable. */
export function StartFailure({ error }: { readonly error: unknown }): ReactNode {
  const router = useRouter();
  const isClusterDown = isAdminPath(router.state.location.pathname) && isRetryable(error);
  const failure = isClusterDown ? clusterDown : explainFailure(error);
  const lang = isClusterDown ? "en" : undefined;
  useEffect(() => (isRetryable(error) ? after(retryMs, () => void router.invalidate()) : undefined), [error, router]);
  // React never retries a script that failed to load, for example because an upgrade removed it. Only a reload helps.
  const retry = () => (isHoldfastError(error) ? void router.invalidate() : location.reload());
  return (
    <main className={styles.page} role="alert">
      <Logo size={36} />
      <h1 lang={lang}>{failure.title}</h1>
      <p lang={lang}>{isSignOutPending() ? t("You are signed out on this device.") : failure.advice}</p>
      <Button look="primary" onClick={retry}>
        {t("Try again")}
      </Button>
    </main>
  );
}
