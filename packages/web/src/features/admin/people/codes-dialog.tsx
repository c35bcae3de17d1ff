import { useState, type ReactNode } from "react";
import styles from "../actions/form.module.css";
import { admin } from "../admin-client.ts";
import { changedFields } from "../parts/changed-fields.ts";
import { FormDialog } from "../parts/form-dialog.tsx";
import { closePeopleDialog } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

function fieldsOf({ phone, channels }: { readonly phone: string; readonly channels: readonly string[] }) {
  return { phone, email: channels.includes("email"), sms: channels.includes("sms") };
}

/**
 * Sets how a user receives sign-in codes. The dialog can also remove the user's authenticator app, for example if their
 * phone was lost.
 */
export function CodesDialog({ person }: { readonly person: Person }): ReactNode {
  const [isBySms, setBySms] = useState(person.channels.includes("sms"));
  const save = async (field: (name: string) => string) => {
    const userId = BigInt(person.userId);
    const edited = {
      phone: field("phone").replaceAll(/[\s/()-]/g, ""),
      email: field("email") === "on",
      sms: field("sms") === "on",
    };
    const stored = (await admin.listUsers({})).users.find((user) => user.userId === userId) ?? person;
    const wanted = { ...fieldsOf(stored), ...changedFields(fieldsOf(person), edited) };
    await admin.setCodeWays({
      userId,
      phone: wanted.phone,
      channels: (["email", "sms"] as const).filter((channel) => wanted[channel]),
      isAuthenticatorRemoved: field("lost") === "on",
    });
    return `The changes to ${shownName(person)} were saved`;
  };
  return (
    <FormDialog
      title={`Two-factor authentication for ${shownName(person)}`}
      text="Choose how this user receives the six-digit code that is required after their password. If e-mail or SMS is not set up, codes appear in the outbox on this page."
      verb="Save"
      save={save}
      onClose={closePeopleDialog}
    >
      <label className={styles.check}>
        <input type="checkbox" name="email" defaultChecked={person.channels.includes("email")} />
        By e-mail to {person.email}
      </label>
      <label className={styles.check}>
        <input type="checkbox" name="sms" checked={isBySms} onChange={(event) => setBySms(event.target.checked)} />
        By SMS
      </label>
      <label className={styles.field}>
        Phone number
        <input
          className={styles.input}
          name="phone"
          type="tel"
          placeholder="+4915112345678"
          defaultValue={person.phone}
          autoComplete="off"
          required={isBySms}
        />
      </label>
      {person.hasAuthenticator && (
        <label className={styles.check}>
          <input type="checkbox" name="lost" />
          Remove the authenticator app, for example because the phone was lost
        </label>
      )}
    </FormDialog>
  );
}
