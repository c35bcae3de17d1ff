import { Link } from "@tanstack/react-router";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { devices } from "./device-client.ts";
import { CopyLine, Warnings } from "./device-steps.tsx";
import styles from "./devices.module.css";
import { deviceKinds, obstaclesOf } from "./model/device-kinds.ts";
import { s3OffWords, s3Region, s3Snippets, type S3Login } from "./model/s3-snippets.ts";

export type MadeS3Key = S3Login & { readonly name: string };

interface S3StepsProps {
  /** Empty while S3 is off. */
  readonly endpoint: string;
  readonly made: MadeS3Key | undefined;
  readonly onMade: (made: MadeS3Key) => void;
  /** The status line that says whether the client has connected. */
  readonly children: ReactNode;
}

/** Creates an S3 key, and shows the settings and commands with which a client uses it. */
export function S3Steps({ endpoint, made, onMade, children }: S3StepsProps): ReactNode {
  const { label, steps, passwordName } = deviceKinds.s3;
  const { mutate, error, isPending, isSuccess } = useMutation({
    mutationFn: () => devices.createS3Key({ name: passwordName, mayNumberName: true }),
    onSuccess: onMade,
  });
  const lines = useRef<HTMLDivElement>(null);
  // The focused button disappears on success, so the focus moves to the credentials.
  useEffect(() => (isSuccess ? lines.current?.focus() : undefined), [isSuccess]);
  if (endpoint === "") return <Warnings texts={[s3OffWords]} />;
  return (
    <section className={styles["setup"]} aria-label={label}>
      <Warnings texts={obstaclesOf("s3", endpoint)} />
      <div className={styles["columns"]}>
        <ol className={styles["steps"]}>
          {steps.map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        <div className={styles["main"]}>
          {made === undefined ? (
            <div className={styles["make"]}>
              <Button look="primary" size="large" onClick={() => isPending || mutate()}>
                Make a key
              </Button>
              <span className={styles["note"]}>
                For one folder or only for reading, make it under <Link to="/security">Security</Link>.
              </span>
              {error !== null && <p role="alert">{problemOf(error)}</p>}
            </div>
          ) : (
            <>
              <div ref={lines} className={styles["lines"]} tabIndex={-1} role="group" aria-label="What to enter">
                <CopyLine label="Endpoint" text={made.s3Endpoint} />
                <CopyLine label="Access key" text={made.accessKeyId} />
                <CopyLine label="Secret key" text={made.secretAccessKey} />
                <CopyLine label="Region" text={s3Region} />
              </div>
              <p className={styles["note"]}>The secret key is shown only now. Whoever has it can reach your files.</p>
              <Snippet login={made} />
            </>
          )}
          {children}
        </div>
      </div>
    </section>
  );
}

type Program = keyof typeof s3Snippets;

function Snippet({ login }: { readonly login: S3Login }): ReactNode {
  const [program, setProgram] = useState<Program>("aws");
  return (
    <div className={`${styles["lines"]} ${styles["snippet"]}`}>
      <div role="radiogroup" aria-label="Program" className={styles["programs"]}>
        {(Object.keys(s3Snippets) as Program[]).map((name) => (
          <label key={name} className={styles["choice"]}>
            <input type="radio" name="program" checked={name === program} onChange={() => setProgram(name)} />
            {name}
          </label>
        ))}
      </div>
      <CopyLine key={program} label="Commands" text={s3Snippets[program](login).join("\n")} />
    </div>
  );
}
