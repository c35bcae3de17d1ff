import type { SecondStep } from "@holdfast/proto/drive/v1/drive";
import { Link, useNavigate, useSearch } from "@tanstack/react-router";
import { lazy, Suspense, useState, type PropsWithChildren, type ReactNode } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { emailInput, formText, submitHandler } from "../../lib/form-text.ts";
import { t, tRich } from "../../lib/i18n.ts";
import { isOwnPath } from "../../lib/own-path.ts";
import { useMutation, useQuery } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { PasswordInput } from "../../ui/password-input.tsx";
import { applyAccountLanguage } from "./apply-language.ts";
import { AuthCard, AuthFailure } from "./auth-card.tsx";
import styles from "./auth.module.css";
import { CodeStep } from "./code-step.tsx";
import { offerPasskey } from "./offer-passkey.ts";
import { PasskeySignIn } from "./passkey-sign-in.tsx";
import { ConfirmedPage } from "./provider-confirmation.tsx";
import { ProviderSignIn, providerUrl, refusalOf } from "./provider-sign-in.tsx";
import { checkRememberedSession, forgetSession, loadSession } from "./session.ts";

const WaitingFiles = lazy(() =>
  import("../offline/waiting-files.tsx").then((module) => ({ default: module.WaitingFiles })),
);

/** The sign-in page at `/signin`. After signing in, the user returns to the page that they originally requested. */
export function SignInPage(): ReactNode {
  const search: {
    readonly next?: string;
    readonly ended?: boolean;
    readonly refused?: string;
    readonly another?: boolean;
    readonly confirmed?: boolean;
  } = useSearch({
    strict: false,
  });
  const next = isOwnPath(search.next) ? search.next : "/";
  const isForApproval = next.startsWith("/approve/");
  const navigate = useNavigate();
  const [failure, setFailure] = useState<Failure | undefined>(() => refusalOf(search.refused));
  const [challenge, setChallenge] = useState<SecondStep | undefined>(undefined);
  // An error is ignored here. The form then offers no single sign-on, and the user sees the problem when they try to
  // sign in.
  const { data: options } = useQuery({
    queryKey: ["signInOptions"],
    queryFn: () => sessions.getSignInOptions({}),
    // If the cluster still needs to be set up, check again on focus, because the user may have opened the setup link in
    // another tab.
    refetchOnWindowFocus: ({ state }) => state.data?.needsSetUp === true,
  });
  const hasDirectory = options?.hasDirectory === true;
  const [checking] = useState(checkRememberedSession);

  const enter = async () => {
    forgetSession();
    await loadSession();
    await navigate({ to: next, replace: true });
    applyAccountLanguage();
  };
  const { mutate, isPending } = useMutation({
    onMutate: () => setFailure(undefined),
    mutationFn: async (form: FormData) => {
      // The answer to the check renews the earlier session's cookie, so it must not arrive after the new one.
      await checking;
      const answer = await sessions.signIn({
        email: formText(form, "email"),
        password: formText(form, "password"),
        channel: "browser",
        keepSignedIn: formText(form, "keep") === "on",
      });
      if (answer.secondStep !== undefined) return setChallenge(answer.secondStep);
      await enter();
      // Do not suggest a passkey if the next page cannot show toasts.
      if (!isForApproval && !(await loadSession()).needsTwoFactor) offerPasskey((to) => void navigate({ to }));
    },
    onError: (thrown) => {
      const explained = explainFailure(thrown);
      setFailure(
        explained.kind === "unauthenticated"
          ? {
              ...explained,
              title: hasDirectory
                ? t("The user name or password is incorrect.")
                : t("The e-mail address or password is incorrect."),
              advice: t("Check both and try again."),
            }
          : explained,
      );
    },
  });
  const usualLead = isForApproval
    ? t("An app wants to connect. Sign in to review its request.")
    : t("Sign in to access your files.");
  const lead =
    search.ended === true ? t("You have been signed out. Sign in again to continue where you left off.") : usualLead;

  const openProvider = () => location.assign(providerUrl(next, search.another === true ? "switch" : undefined));
  const provider = <ProviderSignIn name={options?.providerName ?? ""} onOpen={openProvider} />;

  if (search.confirmed === true) return <ConfirmedPage next={next} />;
  if (options?.needsSetUp === true) return <NoAccountYet failure={failure}>{provider}</NoAccountYet>;
  if (challenge !== undefined) {
    const leave = (reason?: Failure) => {
      setFailure(reason);
      setChallenge(undefined);
    };
    return <CodeStep step={challenge} onSignedIn={enter} onLeave={leave} />;
  }
  return (
    <AuthCard title={t("Sign in")} lead={lead}>
      <form className={styles.form} onSubmit={submitHandler(mutate)}>
        <div className={styles.field}>
          <label htmlFor="email">{hasDirectory ? t("User name or e-mail") : t("E-mail")}</label>
          <input id="email" name="email" {...emailInput} autoComplete="username webauthn" required autoFocus />
        </div>
        <div className={styles.field}>
          <label htmlFor="password">{t("Password")}</label>
          <PasswordInput id="password" name="password" autoComplete="current-password" required />
        </div>
        <label className={styles.check}>
          <input type="checkbox" name="keep" />
          {t("Keep me signed in on this device")}
        </label>
        {failure !== undefined && <AuthFailure failure={failure} />}
        <Button type="submit" look="primary" size="large" disabled={isPending}>
          {isPending ? t("Signing in…") : t("Sign in")}
        </Button>
        <PasskeySignIn onSignedIn={enter} onFailure={setFailure} />
        <Link to="/forgotten" className={styles.link}>
          {t("Forgot your password?")}
        </Link>
        <Link to="/guest" search={{ next }} className={styles.link}>
          {t("Invited as a guest? Sign in with a code")}
        </Link>
      </form>
      {provider}
      <Suspense>{"serviceWorker" in navigator && <WaitingFiles />}</Suspense>
    </AuthCard>
  );
}

function NoAccountYet({ failure, children }: PropsWithChildren<{ readonly failure: Failure | undefined }>): ReactNode {
  const code = (text: ReactNode) => <code>{text}</code>;
  return (
    <AuthCard
      title={t("No account yet")}
      lead={t("To create the first account, open the link that Holdfast printed when it started.")}
    >
      <p className={styles.lead}>
        {tRich(
          "The link contains <code>/setup?token=</code>. You can also find it in the file <code>run/setup-url</code> in the data folder.",
          { code },
        )}
      </p>
      {failure !== undefined && (
        <div className={styles.form}>
          <AuthFailure failure={failure} />
        </div>
      )}
      {children}
    </AuthCard>
  );
}
