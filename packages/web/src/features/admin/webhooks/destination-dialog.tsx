import type { Destination } from "@holdfast/proto/webhooks/v1/webhooks";
import { useState, type ChangeEvent, type ReactNode } from "react";
import form from "../actions/form.module.css";
import { changedFields } from "../parts/changed-fields.ts";
import { Field, FormDialog, SelectField, verbatim } from "../parts/form-dialog.tsx";
import { webhooks } from "./use-webhooks.ts";

const secret = { type: "password", autoComplete: "new-password" } as const;

function draftOf(destination: Destination | undefined) {
  return {
    name: destination?.name ?? "",
    url: destination?.url ?? "",
    token: "",
    signingSecret: "",
    audience: destination?.isForEveryone === true ? "everyone" : "listed",
    emails: destination?.allowedEmails.join(", ") ?? "",
    backlogMax: String(destination?.backlogMax ?? 100_000),
  };
}

type Draft = ReturnType<typeof draftOf>;

/** The server never returns the secrets or the URL's query, so only the values that were edited are sent. */
function requestOf(draft: Draft, destination: Destination | undefined, removesSecrets: boolean) {
  const [url, token, signingSecret] = [draft.url.trim(), draft.token.trim(), draft.signingSecret.trim()];
  const isForEveryone = draft.audience === "everyone";
  return {
    name: draft.name.trim(),
    isNew: destination === undefined,
    ...(url !== destination?.url && { url }),
    ...((token !== "" || removesSecrets) && { token }),
    ...((signingSecret !== "" || removesSecrets) && { signingSecret }),
    isForEveryone,
    allowedEmails: isForEveryone ? [] : (draft.emails.match(/[^\s,]+/g) ?? []),
    backlogMax: Number(draft.backlogMax),
  };
}

interface DestinationDialogProps {
  /** Undefined to add a destination. */
  readonly destination?: Destination;
  readonly onClose: () => void;
}

/** Adds or changes a destination. */
export function DestinationDialog({ destination, onClose }: DestinationDialogProps): ReactNode {
  // The text is kept outside the dialog, whose contents are unmounted while the web app asks for the password.
  const [shown] = useState(() => draftOf(destination));
  const [draft, setDraft] = useState(shown);
  const [removesSecrets, setRemovesSecrets] = useState(false);
  const bind = (name: keyof Draft) => ({
    value: draft[name],
    onChange: ({ target: { value } }: ChangeEvent<HTMLInputElement | HTMLSelectElement>) =>
      setDraft((current) => ({ ...current, [name]: value })),
  });
  const save = async () => {
    const { destinations } = await webhooks.listDestinations({});
    const stored = destination && (destinations.find(({ name }) => name === destination.name) ?? destination);
    const wanted = { ...draftOf(stored), ...changedFields(shown, draft) };
    await webhooks.setDestination(requestOf(wanted, stored, removesSecrets));
    return `The destination “${draft.name}” was saved`;
  };
  const isNew = destination === undefined;
  const words = isNew
    ? { title: "Add a webhook destination", verb: "Add destination" }
    : { title: `Edit ${draft.name}`, verb: "Save" };
  const hintFor = (purpose: string, isStored = false) =>
    isStored ? "Leave blank to keep the current one." : `Optional. ${purpose}`;
  return (
    <FormDialog {...words} save={save} onClose={onClose}>
      {isNew && (
        <Field
          label="Name"
          required
          maxLength={63}
          hint="Buckets subscribe to the destination by this name, such as primary."
          {...verbatim}
          {...bind("name")}
        />
      )}
      <Field
        label="URL"
        type="url"
        required
        placeholder="https://app.example.org/events"
        {...verbatim}
        {...bind("url")}
      />
      <Field
        label="Bearer token"
        hint={hintFor("Holdfast sends it in the Authorization header.", destination?.hasToken)}
        {...secret}
        {...bind("token")}
      />
      <Field
        label="Signing secret"
        hint={hintFor("Holdfast signs each event with it.", destination?.hasSigningSecret)}
        {...secret}
        {...bind("signingSecret")}
      />
      {!isNew && (destination.hasToken || destination.hasSigningSecret) && (
        <label className={form.choice}>
          <input
            type="checkbox"
            checked={removesSecrets}
            onChange={({ target }) => setRemovesSecrets(target.checked)}
          />
          <span>Remove the current token and secret</span>
        </label>
      )}
      <AudienceFields bind={bind} isNew={isNew} />
      <Field
        label="Backlog limit"
        type="number"
        required
        min={1}
        max={1_000_000}
        hint="New events are dropped while this many are waiting."
        {...bind("backlogMax")}
      />
    </FormDialog>
  );
}

type Bind = (name: keyof Draft) => {
  value: string;
  onChange: (event: ChangeEvent<HTMLInputElement | HTMLSelectElement>) => void;
};

function AudienceFields({ bind, isNew }: { readonly bind: Bind; readonly isNew: boolean }): ReactNode {
  return (
    <>
      <SelectField
        label="Who may subscribe"
        choices={[
          ["listed", "Selected accounts"],
          ["everyone", "Everyone"],
        ]}
        {...bind("audience")}
      />
      {bind("audience").value === "listed" && (
        <Field
          label="Accounts"
          required={!isNew}
          hint={`Separate e-mail addresses with commas.${isNew ? " Leave blank to allow only your own account." : ""}`}
          {...verbatim}
          {...bind("emails")}
        />
      )}
    </>
  );
}
