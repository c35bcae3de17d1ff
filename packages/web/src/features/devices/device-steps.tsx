import { Check, Copy, TriangleAlert } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { copyText } from "../../lib/copy-text.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { useSession } from "../auth/session.ts";
import { QrCode } from "../security/qr-code.tsx";
import { DeleteChoice } from "./delete-choice.tsx";
import { devices } from "./device-client.ts";
import styles from "./devices.module.css";
import { deviceKinds, loginLinkOf, obstaclesOf, type DeviceKindId } from "./model/device-kinds.ts";

export interface MadePassword {
  readonly name: string;
  readonly password: string;
}

interface DeviceStepsProps {
  readonly kindId: DeviceKindId;
  readonly settings: { readonly address: string; readonly loginName: string };
  readonly made: MadePassword | undefined;
  readonly onMade: (made: MadePassword) => void;
  /** The status line that says whether the device has connected. */
  readonly children: ReactNode;
}

/** Shows the setup steps for one kind of device, with the credentials or the QR code that it needs. */
export function DeviceSteps({ kindId, settings, made, onMade, children }: DeviceStepsProps): ReactNode {
  const { label, steps, note, passwordName, addressAt } = deviceKinds[kindId];
  const email = useSession((state) => state.signedIn?.email ?? "");
  const [mayDeletePermanently, setMayDelete] = useState(false);
  const { mutate, error, isPending, isSuccess } = useMutation({
    mutationFn: (name: string) => devices.connectDevice({ name, mayDeletePermanently }),
    onSuccess: onMade,
  });
  const lines = useRef<HTMLDivElement>(null);
  // The focused button disappears on success, so the focus moves to the credentials.
  useEffect(() => (isSuccess ? lines.current?.focus() : undefined), [isSuccess]);
  const isPhone = kindId === "phone";
  const link = isPhone && made !== undefined ? loginLinkOf({ ...settings, ...made }) : undefined;
  return (
    <section className={styles["setup"]} aria-label={label}>
      <Warnings texts={obstaclesOf(kindId, settings.address)} />
      <div className={styles["columns"]}>
        <ol className={styles["steps"]}>
          {steps.map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        {link !== undefined && (
          <div className={styles["code"]}>
            <QrCode text={link} label="QR code with the address and the password" />
            <a href={link}>Open in the app on this device</a>
          </div>
        )}
        <div className={styles["main"]}>
          {passwordName !== undefined && made === undefined ? (
            <div className={styles["make"]}>
              <Button look="primary" size="large" onClick={() => isPending || mutate(passwordName)}>
                {isPhone ? "Show the QR code" : "Make a password"}
              </Button>
              <DeleteChoice isChecked={mayDeletePermanently} onChange={setMayDelete} />
              {error !== null && <p role="alert">{problemOf(error)}</p>}
            </div>
          ) : (
            <div ref={lines} className={styles["lines"]} tabIndex={-1} role="group" aria-label="What to enter">
              <CopyLine label="Address" text={addressAt(settings.address, settings.loginName)} />
              {made !== undefined && <CopyLine label="User name" text={isPhone ? settings.loginName : email} />}
              {made !== undefined && <CopyLine label="Password" text={made.password} />}
            </div>
          )}
          <p className={styles["note"]}>
            {made !== undefined && "The password is shown only now. Whoever has it can reach your files. "}
            {note}
          </p>
          {children}
        </div>
      </div>
    </section>
  );
}

/** Shows each text as a warning. */
export function Warnings({ texts }: { readonly texts: readonly string[] }): ReactNode {
  return texts.map((text) => (
    <p key={text} className={styles["warning"]}>
      <TriangleAlert size={18} aria-hidden />
      {text}
    </p>
  ));
}

/** A value with its name, and a button that copies it. */
export function CopyLine({ label, text }: { readonly label: string; readonly text: string }): ReactNode {
  const [isCopied, setCopied] = useState<boolean | undefined>(undefined);
  return (
    <div className={styles["line"]}>
      <span>{label}</span>
      <code data-testid={label}>{text}</code>
      <IconButton
        label={`Copy the ${label.toLowerCase()}`}
        onClick={(event) => void copyText(text, event.currentTarget).then(setCopied)}
        onBlur={() => setCopied(undefined)}
      >
        {isCopied === true ? <Check size={16} aria-hidden /> : <Copy size={16} aria-hidden />}
      </IconButton>
      <small aria-live="polite" className={isCopied === false ? "" : "visually-hidden"}>
        {isCopied !== undefined && (isCopied ? "Copied" : "Select the text and press Ctrl+C")}
      </small>
    </div>
  );
}
