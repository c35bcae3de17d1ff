import { implicitTlsPort } from "@holdfast/base";
import type { MailSettings } from "@holdfast/proto/drive/v1/drive";
import { useEffect, useState, type ReactNode } from "react";
import { submitHandler } from "../../../lib/form-text.ts";
import { problemOf, useMutation, useQuery } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { HelpLink } from "../../../ui/help-link.tsx";
import { useSession } from "../../auth/session.ts";
import { TextField } from "../actions/fields.tsx";
import form from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import { admin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import { ActionForm } from "../parts/admin-sheet.tsx";
import { changedFields } from "../parts/changed-fields.ts";
import pages from "../parts/pages.module.css";
import { Setting } from "./setting.tsx";
import styles from "./settings.module.css";

const emptyFields = { host: "", port: "587", user: "", password: "", sender: "", isImplicitTls: false };
type Fields = typeof emptyFields;

/** The section of the Settings page in which an administrator configures and tests the mail server. */
export function MailSetting(): ReactNode {
  const { data, error, refetch } = useQuery({ queryKey: ["mailSettings"], queryFn: () => admin.getMailSettings({}) });
  const [isUnsaved, setUnsaved] = useState(false);
  return (
    <Setting
      title="E-mail"
      text={
        <>
          Holdfast sends invitations, sign-in codes, password reset links and notifications through this SMTP server.
          Changes apply to all gateways immediately. <HelpLink page="administration/set-up-email">Learn more</HelpLink>
        </>
      }
    >
      <Problem text={problemOf(error)} />
      {data?.isOverridden === true && (
        <p className={pages.small}>
          This gateway was started with <code>--smtp-host</code>, which takes precedence. It ignores the settings below
          until you restart it without that flag.
        </p>
      )}
      {data !== undefined && !`${data.pageUrl}/`.startsWith(`${location.origin}/`) && (
        <p className={pages.small}>
          Links in e-mails lead to <code>{data.pageUrl}</code>, which is not the address that you are using. To change
          it, start Holdfast with <code>--public-url</code>.
        </p>
      )}
      <ActionForm>
        {/* The key resets the fields when the stored settings change. */}
        {data !== undefined && (
          <ServerForm
            key={JSON.stringify(fieldsOf(data.settings))}
            stored={data.settings}
            onSaved={refetch}
            onEdited={setUnsaved}
          />
        )}
      </ActionForm>
      <ActionForm>
        <TestMessage isUnsaved={isUnsaved} />
      </ActionForm>
    </Setting>
  );
}

function fieldsOf(stored: MailSettings | undefined): Fields {
  if (stored === undefined) return emptyFields;
  const { host, port, user, sender, isImplicitTls } = stored;
  return { host, port: String(port), user, password: "", sender, isImplicitTls };
}

interface ServerFormProps {
  readonly stored: MailSettings | undefined;
  readonly onEdited: (isUnsaved: boolean) => void;
  readonly onSaved: () => Promise<unknown>;
}

function ServerForm({ stored, onEdited, onSaved }: ServerFormProps): ReactNode {
  const [fields, setFields] = useState(fieldsOf(stored));
  const { host, port, user, isImplicitTls } = fields;
  const { mutate, error, isPending } = useMutation({
    async mutationFn(action: "save" | "remove") {
      if (action === "remove") return admin.setMailSettings({});
      const present = fieldsOf((await admin.getMailSettings({})).settings ?? stored);
      const { password, ...settings } = { ...present, ...changedFields(fieldsOf(stored), fields) };
      return admin.setMailSettings({ settings: { ...settings, port: Number(settings.port) }, password });
    },
    async onSuccess(_response, action) {
      showAdminToast(action === "save" ? "The mail server was saved" : "The mail server was removed");
      setFields((current) => ({ ...current, password: "" }));
      await onSaved();
    },
  });
  const bind = (name: Exclude<keyof Fields, "isImplicitTls">) => ({
    value: fields[name],
    autoComplete: name === "password" ? "new-password" : "off",
    onChange: (text: string) => setFields({ ...fields, [name]: text }),
  });
  const isChanged = JSON.stringify(fields) !== JSON.stringify(fieldsOf(stored));
  useEffect(() => onEdited(isChanged), [isChanged, onEdited]);
  const keepsPassword = user !== "" && host === stored?.host && Number(port) === stored.port && user === stored.user;
  return (
    <form className={pages.stack} onSubmit={submitHandler(() => isPending || mutate("save"))}>
      <div className={styles.fields}>
        <TextField label="SMTP server" placeholder="mail.example.org" required {...bind("host")} />
        <TextField label="Port" type="number" min={1} max={65_535} required {...bind("port")} />
        <TextField label="Sender address" placeholder="files@example.org" required {...bind("sender")} />
        <TextField label="SMTP user name" placeholder="Optional" {...bind("user")} />
        <TextField
          label="SMTP password"
          type="password"
          placeholder={keepsPassword ? "Unchanged" : ""}
          {...bind("password")}
        />
      </div>
      {/* Port 465 always uses implicit TLS. */}
      {Number(port) !== implicitTlsPort && (
        <label className={form.check}>
          <input
            type="checkbox"
            checked={isImplicitTls}
            onChange={({ target }) => setFields({ ...fields, isImplicitTls: target.checked })}
          />
          Use implicit TLS instead of STARTTLS
        </label>
      )}
      <Problem text={problemOf(error)} />
      <div className={styles.buttons}>
        {isChanged && (
          <Button look="primary" type="submit">
            {isPending ? "Saving…" : "Save mail server"}
          </Button>
        )}
        {stored !== undefined && <Button onClick={() => mutate("remove")}>Remove mail server</Button>}
      </div>
    </form>
  );
}

function TestMessage({ isUnsaved }: { readonly isUnsaved: boolean }): ReactNode {
  const [address, setAddress] = useState(useSession.getState().signedIn?.email ?? "");
  const { mutate, data, error, isPending } = useMutation({ mutationFn: () => admin.sendTestMessage({ address }) });
  return (
    <>
      <form className={styles.send} onSubmit={submitHandler(() => isPending || mutate())}>
        <TextField
          label="Recipient (e-mail address or phone number)"
          required
          value={address}
          autoComplete="off"
          onChange={setAddress}
        />
        <Button type="submit" disabled={isUnsaved}>
          {isPending ? "Sending…" : "Send a test message"}
        </Button>
      </form>
      {/* The error's own message is shown, because `problemOf` would hide what the mail server replied. */}
      <Problem text={error?.message ?? ""} />
      <p className={pages.small} role="status">
        {isUnsaved && "Save the mail server before you send a test message."}
        {!isUnsaved &&
          data?.isKept === true &&
          "No server is set up for this message, or sending is suspended, so it was placed in the outbox on the People page."}
        {!isUnsaved && data?.isKept === false && "The test message was sent."}
      </p>
    </>
  );
}
