import { s3Region } from "@holdfast/base";
import { Link } from "@tanstack/react-router";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { t, tRich } from "../../lib/i18n.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { devices } from "./device-client.ts";
import { Choices, CopyLine, Warnings } from "./device-steps.tsx";
import styles from "./devices.module.css";
import { deviceKinds, obstaclesOf } from "./model/device-kinds.ts";
import { s3OffMessage, s3Snippets, type S3Login } from "./model/s3-snippets.ts";

export type CreatedS3Key = S3Login & { readonly name: string };

interface S3StepsProps {
  /** The URL of the S3 API. It is empty if S3 is turned off. */
  readonly endpoint: string;
  readonly created: CreatedS3Key | undefined;
  readonly onCreated: (created: CreatedS3Key) => void;
  /** The status line that says whether the client has connected. */
  readonly children: ReactNode;
}

/** Creates an S3 key, and shows the settings and commands with which a client uses it. */
export function S3Steps({ endpoint, created, onCreated, children }: S3StepsProps): ReactNode {
  const { label, steps, passwordName } = deviceKinds.s3;
  const { mutate, error, isPending, isSuccess } = useMutation({
    mutationFn: () => devices.createS3Key({ name: passwordName, mayNumberName: true }),
    onSuccess: onCreated,
  });
  const lines = useRef<HTMLDivElement>(null);
  // The focused button disappears on success, so the focus moves to the credentials.
  useEffect(() => (isSuccess ? lines.current?.focus() : undefined), [isSuccess]);
  if (endpoint === "") return <Warnings texts={[s3OffMessage]} />;
  return (
    <section className={styles.setup} aria-label={label}>
      <Warnings texts={obstaclesOf("s3", endpoint)} />
      <div className={styles.columns}>
        <ol className={styles.steps}>
          {steps.map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        <div className={styles.main}>
          {created === undefined ? (
            <div className={styles.make}>
              <Button look="primary" size="large" onClick={() => isPending || mutate()}>
                {t("Create S3 key")}
              </Button>
              <span className={styles.note}>
                {tRich(
                  "To limit a key to one folder or to read-only access, create it on the <security>Security page</security>. See also <help>how to use S3</help>.",
                  {
                    security: (text) => <Link to="/security">{text}</Link>,
                    help: (text) => <HelpLink page="how-to/use-s3">{text}</HelpLink>,
                  },
                )}
              </span>
              {error !== null && <p role="alert">{problemOf(error)}</p>}
            </div>
          ) : (
            <>
              <div ref={lines} className={styles.lines} tabIndex={-1} role="group" aria-label={t("Connection details")}>
                <CopyLine label={t("Endpoint")} text={created.s3Endpoint} />
                <CopyLine label={t("Access key")} text={created.accessKeyId} />
                <CopyLine label={t("Secret key")} text={created.secretAccessKey} />
                <CopyLine label={t("Region")} text={s3Region} />
              </div>
              <p className={styles.note}>
                {t("The secret key will not be shown again. Anyone who has it can access your files.")}
              </p>
              <Snippet login={created} />
              <p className={styles.note}>
                {tRich(
                  "If the client is a backup tool or a database, <help>mark its bucket as application data</help>.",
                  {
                    help: (text) => <HelpLink page="how-to/store-application-data">{text}</HelpLink>,
                  },
                )}
              </p>
            </>
          )}
          {children}
        </div>
      </div>
    </section>
  );
}

type Client = keyof typeof s3Snippets;

function Snippet({ login }: { readonly login: S3Login }): ReactNode {
  const [client, setClient] = useState<Client>("aws");
  return (
    <div className={`${styles.lines} ${styles.snippet}`}>
      <Choices
        label={t("S3 client")}
        names={Object.keys(s3Snippets) as Client[]}
        chosen={client}
        onChoose={setClient}
      />
      <CopyLine key={client} label={t("Commands")} text={s3Snippets[client](login).join("\n")} />
    </div>
  );
}
