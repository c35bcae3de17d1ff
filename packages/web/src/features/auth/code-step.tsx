import { isHoldfastError } from "@holdfast/base";
import { ArrowLeft, Inbox, KeyRound, Mail, ShieldCheck, Smartphone, type LucideIcon } from "lucide-react";
import { useRef, useState, type ChangeEvent, type FormEvent, type ReactNode } from "react";
import type { CodeWay, SecondStep } from "@holdfast/proto/drive/v1/drive";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { AuthCard, AuthFailure } from "./auth-card.tsx";
import styles from "./auth.module.css";
import { codeDigits, shownCode } from "./model/typed-code.ts";
import { useSecondsLeft } from "./use-seconds-left.ts";

interface CodeStepProps {
  readonly step: SecondStep;
  /** Called when the session has started. */
  readonly onSignedIn: () => Promise<void>;
  /** Called to begin again with the password; `failure` says why if it was not the user's wish. */
  readonly onLeave: (failure?: Failure) => void;
}

const icons: Readonly<Record<string, LucideIcon>> = {
  email: Mail,
  sms: Smartphone,
  authenticator: ShieldCheck,
  recovery: KeyRound,
};

/** The second step of signing in: a code that was sent, one of an authenticator app, or a recovery code. */
export function CodeStep({ step, onSignedIn, onLeave }: CodeStepProps): ReactNode {
  const [wayKind, setWayKind] = useState(step.sentBy || (step.ways[0]?.kind ?? ""));
  const [code, setCode] = useState("");
  const [secondsLeft, waitMs] = useSecondsLeft(step.nextCodeInMs);
  const field = useRef<HTMLInputElement>(null);
  const isRecovery = wayKind === "recovery";

  const {
    mutate: attempt,
    error,
    isPending,
  } = useMutation({
    mutationFn: (request: () => Promise<void>) => request(),
    onSettled: (_answer, thrown) => {
      if (isHoldfastError(thrown, "notFound")) return onLeave({ ...explainFailure(thrown), advice: "" });
      setCode("");
      field.current?.focus();
    },
  });
  const told = failureOf(error);
  const failure = told?.kind === "unauthenticated" ? { ...told, advice: "" } : told;
  const enter = (typed: string) =>
    attempt(async () => {
      await sessions.continueSignIn({ ticket: step.ticket, code: typed, way: wayKind });
      await onSignedIn();
    });
  const use = ({ kind, sentTo }: CodeWay) =>
    attempt(async () => {
      if (sentTo !== "") waitMs((await sessions.sendCode({ ticket: step.ticket, way: kind })).nextCodeInMs);
      setWayKind(kind);
    });
  const type = ({ target }: ChangeEvent<HTMLInputElement>) => {
    if (isRecovery) return setCode(target.value);
    const digits = codeDigits(target.value);
    const isAtEnd = target.selectionStart === target.value.length;
    setCode(isAtEnd ? shownCode(digits) : target.value);
    if (digits.length === 6 && !isPending) enter(digits);
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    if (!isPending) enter(code);
  };

  return (
    <AuthCard title="Enter the code" lead={<Lead way={step.ways.find(({ kind }) => kind === wayKind)} />}>
      <form className={styles["form"]} onSubmit={submit}>
        <div className={styles["field"]}>
          <label htmlFor="code">{isRecovery ? "Recovery code" : "Code"}</label>
          <input
            ref={field}
            id="code"
            className={isRecovery ? "" : styles["code"]}
            type="text"
            inputMode={isRecovery ? "text" : "numeric"}
            autoComplete={isRecovery ? "off" : "one-time-code"}
            autoCapitalize="none"
            spellCheck={false}
            value={code}
            onChange={type}
            readOnly={isPending}
            aria-invalid={failure !== undefined}
            required
            autoFocus
          />
        </div>
        {failure !== undefined && <AuthFailure failure={failure} />}
        {isRecovery && (
          <Button type="submit" look="primary" size="large" disabled={isPending}>
            Sign in
          </Button>
        )}
      </form>
      <ul className={styles["ways"]}>
        {step.ways
          .filter(({ kind, sentTo }) => kind !== wayKind || sentTo !== "")
          .map((way) => (
            <WayItem key={way.kind} icon={icons[way.kind] ?? Mail}>
              {way.kind === wayKind && secondsLeft > 0 ? (
                <span>You can ask for another code in {secondsLeft} s</span>
              ) : (
                <button type="button" className={styles["link"]} disabled={isPending} onClick={() => use(way)}>
                  {wayWords(way, way.kind === wayKind)}
                </button>
              )}
            </WayItem>
          ))}
        {["email", "sms"].includes(wayKind) && (
          <WayItem icon={Inbox}>
            <span>Nothing came? Ask your administrator: codes that can't be sent wait in their outbox.</span>
          </WayItem>
        )}
        <WayItem icon={ArrowLeft}>
          <button type="button" className={styles["link"]} onClick={() => onLeave()}>
            Sign in as somebody else
          </button>
        </WayItem>
      </ul>
    </AuthCard>
  );
}

function Lead({ way }: { readonly way: CodeWay | undefined }): ReactNode {
  if (way?.kind === "authenticator") return "Your authenticator app shows six digits for Holdfast.";
  if (way?.kind === "recovery") return "One of the ten codes that you kept. Each works once.";
  return (
    <>
      We sent six digits to <b>{way?.sentTo}</b>
    </>
  );
}

function WayItem({ icon: Icon, children }: { readonly icon: LucideIcon; readonly children: ReactNode }): ReactNode {
  return (
    <li>
      <Icon size={18} style={{ flex: "none" }} aria-hidden />
      {children}
    </li>
  );
}

function wayWords({ kind, sentTo }: CodeWay, isAgain: boolean): string {
  if (kind === "authenticator") return "Use the authenticator app";
  if (kind === "recovery") return "Use a recovery code";
  return isAgain ? "Send another code" : `Send a code to ${sentTo}`;
}
