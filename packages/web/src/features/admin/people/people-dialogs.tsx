import { findByEmail, groupNameLengthMax } from "@holdfast/base";
import { useId, useRef, useState, type FormEvent, type ReactNode, type RefObject } from "react";
import { formText } from "../../../lib/form-text.ts";
import { formatCount, formatDate, formatItems } from "../../../lib/format.ts";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useChrome } from "../../../ui/chrome-store.ts";
import { Modal } from "../../../ui/modal.tsx";
import styles from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import { admin, guestAdmin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import { changedFields } from "../parts/changed-fields.ts";
import { Field, TextAreaField, verbatim } from "../parts/form-dialog.tsx";
import { useCopy } from "../parts/use-copy.tsx";
import { GroupsDialog, useGroups } from "../teams/memberships.tsx";
import { DisableDialog } from "./account-shares.tsx";
import { parseAddressList, type Invitee } from "./address-list.ts";
import { CodesDialog } from "./codes-dialog.tsx";
import {
  closePeopleDialog,
  invite,
  reloadPeople,
  usePeopleDialog,
  type IssuedLink,
  type PeopleDialog,
} from "./people-store.ts";
import { quotaFromText, quotaToText, shownName, type Person } from "./person.ts";
import { RemoveDialog } from "./remove-dialog.tsx";

/** Shows the dialog that is open on the People page, if any. */
export function PeopleDialogs(): ReactNode {
  const dialog = usePeopleDialog((state) => state.dialog);
  if (dialog === undefined) return null;
  if (dialog.kind === "link") return <LinkDialog issued={dialog.issued} />;
  if (dialog.kind === "invited") return <InvitedDialog {...dialog} />;
  if (dialog.kind === "codes") return <CodesDialog person={dialog.person} />;
  if (dialog.kind === "groups") return <GroupsDialog person={dialog.person} onClose={closePeopleDialog} />;
  if (dialog.kind === "disable") return <DisableDialog person={dialog.person} />;
  if (dialog.kind === "remove") return <RemoveDialog person={dialog.person} />;
  return dialog.kind === "invite" ? <InviteDialog guest={dialog.guest} /> : <ChangeDialog person={dialog.person} />;
}

/** Invites people. If a single address turns out to be a guest's, the dialog asks before it converts the guest. */
function InviteDialog({ guest: chosenGuest }: { readonly guest: Invitee | undefined }): ReactNode {
  const [guest, setGuest] = useState(chosenGuest);
  const [addresses, setAddresses] = useState(chosenGuest?.email ?? "");
  const first = useRef<HTMLTextAreaElement>(null);
  const people = parseAddressList(addresses);
  const [only] = people.length === 1 ? people : [];
  const save = async (settings: PersonSettings) => {
    if (only === undefined) return invite(people, settings);
    const found = guest === undefined ? findByEmail((await guestAdmin.listGuests({})).guests, only.email) : undefined;
    if (found !== undefined) return setGuest(found);
    return invite([{ ...only, name: settings.name || only.name }], { ...settings, convertsGuest: guest !== undefined });
  };
  const wording =
    guest === undefined
      ? {
          title: "Invite people",
          text: "Holdfast creates a link where each person can choose a password. If e-mail is not set up, you send the links yourself.",
          verb: people.length > 1 ? `Invite ${people.length} people` : "Invite",
        }
      : {
          title: "Convert a guest into a full account",
          text: `${guest.email} is a guest. The new account keeps their shares, has its own storage, and can see all users and groups. The guest is signed out, and receives a link where they can choose a password.`,
          verb: "Convert",
        };
  return (
    <PersonForm {...wording} first={first} isIncomplete={people.length === 0} onSave={save}>
      <TextAreaField
        ref={first}
        label="E-mail addresses"
        hint="Separate them with commas, or paste a list with one person on each line."
        {...verbatim}
        value={addresses}
        readOnly={guest !== undefined}
        onChange={(event) => setAddresses(event.target.value)}
      />
      {people.length <= 1 && <Field label="Name" name="name" defaultValue={guest?.name} maxLength={100} />}
    </PersonForm>
  );
}

function ChangeDialog({ person }: { readonly person: Person }): ReactNode {
  const fieldsOf = ({ name, isAdmin, quotaBytes, entriesMax, uploadsMax }: Omit<PersonSettings, "groupName">) => ({
    name,
    isAdmin,
    quotaBytes: BigInt(quotaBytes),
    entriesMax: BigInt(entriesMax),
    uploadsMax: BigInt(uploadsMax),
  });
  const save = async (settings: PersonSettings) => {
    const { name } = settings;
    await admin.changeUser({ userId: BigInt(person.userId), ...changedFields(fieldsOf(person), fieldsOf(settings)) });
    closePeopleDialog();
    showAdminToast(`The changes to ${shownName({ ...person, name })} were saved`);
    await reloadPeople();
  };
  const first = useRef<HTMLInputElement>(null);
  return (
    <PersonForm title={shownName(person)} person={person} verb="Save" first={first} onSave={save}>
      <Field
        ref={first}
        label="Name"
        name="name"
        defaultValue={person.name}
        maxLength={100}
        {...(person.isFromDirectory && { readOnly: true, hint: "You can change the name only in the directory." })}
      />
    </PersonForm>
  );
}

interface PersonSettings extends Pick<Person, "name" | "isAdmin" | "quotaBytes" | "entriesMax" | "uploadsMax"> {
  readonly groupName: string;
}

interface PersonFormProps {
  readonly title: string;
  readonly text?: string;
  readonly verb: string;
  /** Undefined when a new user is invited. */
  readonly person?: Person;
  /** The fields that identify the people. `first` is the one that gets the focus. */
  readonly children: ReactNode;
  readonly first: RefObject<HTMLElement | null>;
  readonly isIncomplete?: boolean;
  readonly onSave: (settings: PersonSettings) => Promise<void>;
}

function GroupField(): ReactNode {
  const groups = useGroups().data?.filter(({ isFromProvider }) => !isFromProvider) ?? [];
  return (
    <Field
      label="Group"
      name="group"
      placeholder="None"
      maxLength={groupNameLengthMax}
      pattern="[^@]*"
      title="A group’s name can’t contain “@”."
      hint="Choose a group, or enter a new name to create one."
      suggestions={groups.map(({ name }) => ({ value: name, label: name }))}
    />
  );
}

function LimitFields({ person }: { readonly person: Person }): ReactNode {
  const { limits } = person;
  const fields = [
    { name: "entriesMax", label: "Maximum files and folders", count: limits?.entryCount, max: limits?.entriesMax },
    { name: "uploadsMax", label: "Maximum unfinished uploads", count: limits?.uploadCount, max: limits?.uploadsMax },
  ] as const;
  return fields.map(({ name, label, count, max }) => (
    <label key={name} className={styles.field}>
      {label}
      <input
        className={styles.input}
        name={name}
        type="number"
        min={1}
        max={1e12}
        placeholder="Default"
        defaultValue={person[name] === 0 ? "" : person[name]}
        autoComplete="off"
      />
      {count !== undefined && max !== undefined && (
        <span
          className={styles.muted}
        >{`Currently ${formatCount(Number(count))} of ${formatCount(Number(max))}.`}</span>
      )}
    </label>
  ));
}

function QuotaField({
  quotaBytes,
  problem,
}: {
  readonly quotaBytes: number;
  readonly problem: string | undefined;
}): ReactNode {
  const hintId = useId();
  return (
    <label className={styles.field}>
      Storage quota (GB)
      <input
        className={styles.input}
        name="quota"
        inputMode="decimal"
        placeholder="No limit"
        defaultValue={quotaToText(quotaBytes)}
        autoComplete="off"
        aria-invalid={problem !== undefined}
        aria-describedby={hintId}
      />
      <span id={hintId} className={problem === undefined ? styles.muted : styles.problem} role="status">
        {problem ?? "Includes files, older versions and the trash."}
      </span>
    </label>
  );
}

function PersonForm({ title, text, verb, person, first, isIncomplete, onSave, children }: PersonFormProps): ReactNode {
  const { mutate, error, isPending } = useMutation({ mutationFn: onSave });
  const [quotaProblem, setQuotaProblem] = useState<string>();
  const isSelf = useChrome((chrome) => chrome.email === person?.email);
  const formId = useId();
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const quotaBytes = quotaFromText(formText(form, "quota"));
    setQuotaProblem(quotaBytes === undefined ? "Enter the quota as a number of GB, such as 50." : undefined);
    if (quotaBytes === undefined) return;
    const groupName = formText(form, "group").trim();
    const isAdmin = isSelf || formText(form, "admin") === "on";
    // An empty field becomes 0, which asks the server for the default limit.
    const entriesMax = Number(formText(form, "entriesMax"));
    const uploadsMax = Number(formText(form, "uploadsMax"));
    mutate({ groupName, name: formText(form, "name").trim(), isAdmin, quotaBytes, entriesMax, uploadsMax });
  };
  return (
    <Modal
      lang="en"
      title={title}
      {...(text === undefined ? {} : { text })}
      onClose={closePeopleDialog}
      initialFocus={first}
      footer={
        <>
          <Button onClick={closePeopleDialog}>Cancel</Button>
          <Button look="primary" type="submit" form={formId} disabled={isPending || isIncomplete === true}>
            {verb}
          </Button>
        </>
      }
    >
      <form id={formId} className={styles.form} onSubmit={submit}>
        {children}
        <QuotaField quotaBytes={person?.quotaBytes ?? 0} problem={quotaProblem} />
        {person === undefined ? <GroupField /> : <LimitFields person={person} />}
        {!isSelf && (
          <label className={styles.check}>
            <input type="checkbox" name="admin" defaultChecked={person?.isAdmin ?? false} />
            Administrator (can manage the cluster and all accounts)
          </label>
        )}
        <Problem text={problemOf(error)} />
      </form>
    </Modal>
  );
}

function LinkDialog({ issued }: { readonly issued: IssuedLink }): ReactNode {
  const { link, expiresAtMs, email, isInvitation, isSent } = issued;
  const copy = useCopy(link);
  const first = useRef<HTMLButtonElement>(null);
  return (
    <Modal
      lang="en"
      title={isInvitation ? `Invitation for ${email}` : `Password reset link for ${email}`}
      text={`${isSent ? "This link is being sent to the user by e-mail." : "Send this link to the user."} It works once and expires on ${formatDate(expiresAtMs)}. It won’t be shown again.`}
      onClose={closePeopleDialog}
      initialFocus={first}
      footer={
        <>
          <span className={styles.muted} role="status">
            {copy.message}
          </span>
          <Button onClick={closePeopleDialog}>Done</Button>
          <Button ref={first} look="primary" onClick={copy.onClick}>
            {copy.icon}
            Copy link
          </Button>
        </>
      }
    >
      <code className={styles.command} data-testid="account-link" tabIndex={0}>
        {link}
      </code>
    </Modal>
  );
}

/** Shows the result of inviting several people. The copied text pastes into a spreadsheet as two columns. */
function InvitedDialog({ links, failures }: Extract<PeopleDialog, { kind: "invited" }>): ReactNode {
  const lines = links.map(({ email, link }) => `${email}\t${link}`).join("\n");
  const copy = useCopy(lines);
  const [first] = links;
  const delivery =
    first?.isSent === true
      ? "The links are being sent by e-mail."
      : "E-mail is not set up, so send each person their own link.";
  return (
    <Modal
      lang="en"
      title={`${formatItems(links.length, "person was", "people were")} invited`}
      onClose={closePeopleDialog}
      footer={
        <>
          <span className={styles.muted} role="status">
            {copy.message}
          </span>
          <Button onClick={closePeopleDialog}>Done</Button>
          {first !== undefined && (
            <Button look="primary" onClick={copy.onClick}>
              {copy.icon}Copy all links
            </Button>
          )}
        </>
      }
    >
      <div className={styles.form}>
        {failures.map((failure) => (
          <Problem key={failure} text={failure} />
        ))}
        {first !== undefined && (
          <TextAreaField
            label="Invitation links"
            hint={`${delivery} Each link works once and expires on ${formatDate(first.expiresAtMs)}.`}
            rows={8}
            wrap="off"
            readOnly
            value={lines}
          />
        )}
      </div>
    </Modal>
  );
}
