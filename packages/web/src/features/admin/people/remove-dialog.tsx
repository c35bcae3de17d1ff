import { useId, useState, type FormEvent, type ReactNode } from "react";
import { formatBytes } from "@holdfast/base";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useChrome } from "../../../ui/chrome-store.ts";
import { Modal } from "../../../ui/modal.tsx";
import { showToast } from "../../../ui/toast-store.ts";
import { admin } from "../admin-client.ts";
import { Problem } from "../actions/problem.tsx";
import styles from "../actions/form.module.css";
import { AccountShares } from "./account-shares.tsx";
import { closePeopleDialog, reloadPeople, usePeople } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

const suggestedMax = 500;

/** Removes an account, after asking who gets its files. */
export function RemoveDialog({ person }: { readonly person: Person }): ReactNode {
  const others = (usePeople().data ?? []).filter(({ userId }) => userId !== person.userId);
  const [newOwnerEmail, setNewOwnerEmail] = useState(useChrome.getState().email);
  const [formId, listId] = [useId(), useId()];
  const name = shownName(person);
  const isEmpty = person.standing === "invited" && person.usedBytes === 0;
  const newOwner = others.find(({ email }) => email === newOwnerEmail.trim().toLowerCase());
  const remove = async (endsShares: boolean) => {
    const heirId = BigInt(isEmpty ? 0 : (newOwner?.userId ?? 0));
    const { folderName } = await admin.removeUser({ userId: BigInt(person.userId), heirId, endsShares });
    closePeopleDialog();
    const detail = newOwner === undefined || isEmpty ? "" : `${shownName(newOwner)} has the files in “${folderName}”.`;
    showToast(`${name} was removed`, { detail });
    await reloadPeople();
  };
  const { mutate, error, isPending } = useMutation({ mutationFn: remove });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    mutate(new FormData(event.currentTarget).get("shares") === "end");
  };
  return (
    <Modal
      title={`Remove ${name}?`}
      text="The account ends for good. This cannot be undone; to keep somebody out for a while, disable the account."
      onClose={closePeopleDialog}
      footer={
        <>
          <Button onClick={closePeopleDialog}>Cancel</Button>
          <Button
            look="danger"
            type="submit"
            form={formId}
            disabled={isPending || (!isEmpty && newOwner === undefined)}
          >
            Remove
          </Button>
        </>
      }
    >
      <form id={formId} className={styles["form"]} onSubmit={submit}>
        {!isEmpty && (
          <label className={styles["field"]}>
            Who gets the files ({formatBytes(person.usedBytes)})
            <input
              className={styles["input"]}
              type="email"
              value={newOwnerEmail}
              list={listId}
              autoComplete="off"
              required
              onChange={(event) => setNewOwnerEmail(event.target.value)}
            />
            <datalist id={listId}>
              {others.slice(0, suggestedMax).map(({ userId, email, name: label }) => (
                <option key={userId} value={email}>
                  {label}
                </option>
              ))}
            </datalist>
            <span className={styles["muted"]} role="status">
              {newOwner === undefined
                ? "Nobody has an account with this address."
                : `${shownName(newOwner)} finds them in a folder “Files of ${name}”.`}
            </span>
          </label>
        )}
        <AccountShares
          person={person}
          keeping="Shares keep working. The links that this person created stop until the new owner takes them over."
        />
        <Problem text={problemOf(error)} />
      </form>
    </Modal>
  );
}
