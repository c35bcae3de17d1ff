/** What the public page shows before a link's content, or instead of it. */
import { isHoldfastError } from "@holdfast/base";
import { CloudAlert, Eye, Link2Off, LockKeyhole, type LucideIcon } from "lucide-react";
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { formatItems } from "../../lib/format.ts";
import { every } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { PasswordInput } from "../../ui/password-input.tsx";
import form from "../auth/auth.module.css";
import { sizeWords } from "./link-heading.tsx";
import styles from "./link.module.css";
import { checkLink, sendVisit, type OpenLink } from "./visit.ts";

const retryMs = 3000;

function Step({ icon: Icon, title, children }: { icon: LucideIcon; title: string; children: ReactNode }): ReactNode {
  const heading = useRef<HTMLHeadingElement>(null);
  // Focus the heading, because a screen reader would not notice that this step has replaced the content.
  useEffect(() => void (document.activeElement === document.body && heading.current?.focus()), []);
  return (
    <main className={styles["step"]}>
      <title>{`${title} · Holdfast`}</title>
      <div className={styles["card"]}>
        <span className={styles["symbol"]}>
          <Icon size={24} strokeWidth={1.75} aria-hidden />
        </span>
        <h1 ref={heading} tabIndex={-1}>
          {title}
        </h1>
        {children}
      </div>
    </main>
  );
}

/** Asks for the password of a protected link. */
export function PasswordStep(): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const [problem, setProblem] = useState("");
  const [isPending, setPending] = useState(false);
  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (isPending) return;
    setPending(true);
    setProblem("");
    try {
      await sendVisit({ password: input.current?.value ?? "" });
    } catch (thrown) {
      setProblem(
        isHoldfastError(thrown, "unauthenticated") ? "That is not the password." : explainFailure(thrown).title,
      );
      input.current?.select();
    }
    setPending(false);
  };
  return (
    <Step icon={LockKeyhole} title="This link has a password">
      <p>Whoever sent you the link can tell you the password.</p>
      <form className={form["form"]} onSubmit={(event) => void submit(event)}>
        <div className={form["field"]}>
          <label htmlFor="password">Password</label>
          <PasswordInput
            ref={input}
            id="password"
            autoComplete="off"
            autoFocus
            required
            aria-invalid={problem !== ""}
            aria-describedby="problem"
          />
          <p id="problem" role="alert" className={form["problem"]}>
            {problem}
          </p>
        </div>
        <Button look="primary" size="large" type="submit" aria-busy={isPending}>
          Open
        </Button>
      </form>
    </Step>
  );
}

/**
 * Asks before opening a link with a visitor limit, because loading any content, even a thumbnail, counts the visitor.
 */
export function PlaceStep(props: { link: OpenLink; placesLeft: number; onOpen: () => void }): ReactNode {
  const { link, placesLeft, onOpen } = props;
  const sharer = link.sharerName === "" ? "" : `Shared by ${link.sharerName}`;
  return (
    <Step icon={Eye} title={link.name}>
      <p>{[sharer, sizeWords(link)].filter(Boolean).join(" · ")}</p>
      <p>
        This link is for a limited number of visitors. Opening it takes{" "}
        {placesLeft === 1 ? "the last place" : `one of the ${formatItems(placesLeft, "place")} left`}. You can then view
        and download for 12 hours, in this browser.
      </p>
      <Button look="primary" size="large" onClick={onOpen}>
        Open the {link.isFolder ? "folder" : "file"}
      </Button>
    </Step>
  );
}

/**
 * Says that a link does not work. Except for a suspension, the reason is withheld, so that a stranger learns nothing.
 */
export function LinkGone({ isSuspended }: { readonly isSuspended: boolean }): ReactNode {
  if (isSuspended)
    return (
      <Step icon={Link2Off} title="This link is suspended">
        <p>The server was restored from an earlier state. Ask the person who sent you the link to confirm it.</p>
      </Step>
    );
  return (
    <Step icon={Link2Off} title="This link does not work">
      <p>It may have ended, or a part of its address may be missing. Ask whoever sent it for a new one.</p>
    </Step>
  );
}

/** Shows why the link could not be checked, and keeps retrying. */
export function VisitFailure({ failure }: { readonly failure: Failure }): ReactNode {
  useEffect(() => every(retryMs, checkLink), []);
  return (
    <Step icon={CloudAlert} title={failure.title}>
      <p>That says nothing about the link. This page keeps trying.</p>
    </Step>
  );
}
