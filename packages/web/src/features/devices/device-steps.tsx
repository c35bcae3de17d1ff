import { firstSyncCommandOf, installCommandOf } from "@holdfast/base";
import { Check, Copy, TriangleAlert } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { copyText } from "../../lib/copy-text.ts";
import { t, tRich } from "../../lib/i18n.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { useSession } from "../auth/session.ts";
import { QrCode } from "../security/qr-code.tsx";
import { DeleteChoice } from "./delete-choice.tsx";
import { devices } from "./device-client.ts";
import styles from "./devices.module.css";
import { deviceKinds, loginLinkOf, obstaclesOf, type DeviceKind, type DeviceKindId } from "./model/device-kinds.ts";

export interface CreatedPassword {
  readonly name: string;
  readonly password: string;
}

interface DeviceStepsProps {
  readonly kindId: DeviceKindId;
  readonly settings: { readonly address: string; readonly loginName: string };
  readonly created: CreatedPassword | undefined;
  readonly onCreated: (created: CreatedPassword) => void;
  /** The status line that says whether the device has connected. */
  readonly children: ReactNode;
}

/** Shows the setup steps for one kind of device, with the credentials or the QR code that it needs. */
export function DeviceSteps({ kindId, settings, created, onCreated, children }: DeviceStepsProps): ReactNode {
  const { label, steps, note, passwordName, addressAt }: DeviceKind = deviceKinds[kindId];
  const email = useSession((state) => state.signedIn?.email ?? "");
  const [mayDeletePermanently, setMayDelete] = useState(false);
  const { mutate, error, isPending, isSuccess } = useMutation({
    mutationFn: (name: string) => devices.connectDevice({ name, mayDeletePermanently }),
    onSuccess: onCreated,
  });
  const lines = useRef<HTMLDivElement>(null);
  // The focused button disappears on success, so the focus moves to the credentials.
  useEffect(() => (isSuccess ? lines.current?.focus() : undefined), [isSuccess]);
  const isPhone = kindId === "phone";
  const link = isPhone && created !== undefined ? loginLinkOf({ ...settings, ...created }) : undefined;
  return (
    <section className={styles.setup} aria-label={label}>
      <Warnings texts={obstaclesOf(kindId, settings.address)} />
      {kindId === "sync" && <ClientCommands server={settings.address} />}
      <div className={styles.columns}>
        <ol className={styles.steps}>
          {steps.map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        {link !== undefined && (
          <div className={styles.code}>
            <QrCode text={link} label={t("QR code with the server URL and the app password")} />
            <a href={link}>{t("Open in the app on this device")}</a>
          </div>
        )}
        <div className={styles.main}>
          {passwordName !== undefined && created === undefined ? (
            <div className={styles.make}>
              <Button look="primary" size="large" onClick={() => isPending || mutate(passwordName)}>
                {isPhone ? t("Show the QR code") : t("Create app password")}
              </Button>
              <DeleteChoice isChecked={mayDeletePermanently} onChange={setMayDelete} />
              {error !== null && <p role="alert">{problemOf(error)}</p>}
            </div>
          ) : (
            <div ref={lines} className={styles.lines} tabIndex={-1} role="group" aria-label={t("Connection details")}>
              <CopyLine label={t("Server URL")} text={addressAt(settings.address)} />
              {created !== undefined && <CopyLine label={t("User name")} text={isPhone ? settings.loginName : email} />}
              {created !== undefined && <CopyLine label={t("Password")} text={created.password} />}
            </div>
          )}
          <p className={styles.note}>
            {created !== undefined &&
              t("This password will not be shown again. Anyone who has it can access your files.")}{" "}
            {note}
          </p>
          {isPhone && settings.address.startsWith("http:") && (
            <p className={styles.note}>
              {tRich(
                "In a phone’s browser, Holdfast needs HTTPS to keep the screen on during uploads and to send files to other apps. An administrator can <help>set up HTTPS</help>.",
                { help: (text) => <HelpLink page="administration/set-up-https">{text}</HelpLink> },
              )}
            </p>
          )}
          {children}
        </div>
      </div>
    </section>
  );
}

const systems = ["Linux", "macOS", "Windows"] as const;

/** Shows the commands that install `holdfast sync` and start it, and introduces Nextcloud's app as the alternative. */
function ClientCommands({ server }: { readonly server: string }): ReactNode {
  const [system, setSystem] = useState<(typeof systems)[number]>("Linux");
  const shell = system === "Windows" ? "powershell" : "sh";
  return (
    <div className={`${styles.main} ${styles.client}`}>
      <p>
        {t(
          "On Linux, we recommend “holdfast sync”. Run these two commands in a terminal, or in PowerShell on Windows. You don’t need administrator rights.",
        )}
      </p>
      <div className={styles.lines}>
        <Choices label={t("Operating system")} names={systems} chosen={system} onChoose={setSystem} />
        <CopyLine label={t("Install")} text={installCommandOf(shell, server)} />
        <CopyLine label={t("Start syncing")} text={firstSyncCommandOf(shell, server)} />
      </div>
      <p>{t("It has not been tested on macOS or on a real Windows computer. You can use Nextcloud’s app instead:")}</p>
    </div>
  );
}

interface ChoicesProps<Name> {
  readonly label: string;
  readonly names: readonly Name[];
  readonly chosen: Name;
  readonly onChoose: (name: Name) => void;
}

/** Shows a row of radio buttons that choose the commands below it. */
export function Choices<Name extends string>({ label, names, chosen, onChoose }: ChoicesProps<Name>): ReactNode {
  return (
    <div role="radiogroup" aria-label={label} className={styles.programs}>
      {names.map((name) => (
        <label key={name} className={styles.choice}>
          <input type="radio" name="client" checked={name === chosen} onChange={() => onChoose(name)} />
          {name}
        </label>
      ))}
    </div>
  );
}

/** Shows each text as a warning. */
export function Warnings({ texts }: { readonly texts: readonly string[] }): ReactNode {
  return texts.map((text) => (
    <p key={text} className={styles.warning}>
      <TriangleAlert size={18} aria-hidden />
      {text}
    </p>
  ));
}

/** Shows a labelled value with a copy button. */
export function CopyLine({ label, text }: { readonly label: string; readonly text: string }): ReactNode {
  const [isCopied, setCopied] = useState<boolean | undefined>(undefined);
  return (
    <div className={styles.line}>
      <span>{label}</span>
      <code data-testid={label}>{text}</code>
      <IconButton
        label={t("Copy: {label}", { label })}
        onClick={(event) => void copyText(text, event.currentTarget).then(setCopied)}
        onBlur={() => setCopied(undefined)}
      >
        {isCopied === true ? <Check size={16} aria-hidden /> : <Copy size={16} aria-hidden />}
      </IconButton>
      <small aria-live="polite" className={isCopied === false ? "" : "visually-hidden"}>
        {isCopied !== undefined && (isCopied ? t("Copied") : t("Select the text and press Ctrl+C"))}
      </small>
    </div>
  );
}
