import { findByEmail, formatBytes } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import { emailInput } from "../../../lib/form-text.ts";
import { problemOf } from "../../../lib/query.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import { Problem } from "../actions/problem.tsx";
import { admin } from "../admin-client.ts";
import { Field, FormDialog } from "../parts/form-dialog.tsx";
import { AccountShares } from "./account-shares.tsx";
import { closePeopleDialog, usePeople } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

/** Deletes an account, after asking who receives its files. */
export function RemoveDialog({ person }: { readonly person: Person }): ReactNode {
  const { data: people = [], error } = usePeople();
  const others = people.filter(({ userId }) => userId !== person.userId);
  const [newOwnerEmail, setNewOwnerEmail] = useState(useChrome.getState().email);
  const name = shownName(person);
  const needsNewOwner = person.standing !== "invited" || person.usedBytes > 0;
  const newOwner = needsNewOwner ? findByEmail(others, newOwnerEmail) : undefined;
  const save = async (field: (name: string) => string) => {
    const { folderName } = await admin.removeUser({
      userId: BigInt(person.userId),
      ...(newOwner && { heirId: BigInt(newOwner.userId) }),
      endsShares: field("shares") === "end",
    });
    return newOwner === undefined
      ? `${name} was deleted`
      : `${name} was deleted. ${shownName(newOwner)} now has the files in “${folderName}”`;
  };
  return (
    <FormDialog
      title={`Delete the account of ${name}?`}
      text="This permanently deletes the account and can’t be undone. To block access temporarily, disable the account instead."
      verb="Delete account"
      isDangerous
      isDisabled={needsNewOwner && newOwner === undefined}
      save={save}
      onClose={closePeopleDialog}
    >
      {needsNewOwner && (
        <Field
          label={`Transfer the files (${formatBytes(person.usedBytes)}) to`}
          {...emailInput}
          required
          value={newOwnerEmail}
          suggestions={others.map((other) => ({ value: other.email, label: other.name }))}
          hint={
            newOwner === undefined
              ? "No other account has this e-mail address."
              : `${shownName(newOwner)} will find the files in a folder named “Files of ${name}”.`
          }
          onChange={(event) => setNewOwnerEmail(event.target.value)}
        />
      )}
      {error !== null && <Problem text={problemOf(error)} />}
      <AccountShares
        person={person}
        keeping="Shares keep working. Public links that this user created are paused until the new owner takes them over."
      />
    </FormDialog>
  );
}
