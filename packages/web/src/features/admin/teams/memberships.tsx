/** Who is in which group, from the side of a group and from that of a person. */
import type { Group } from "@holdfast/proto/master/v1/teams";
import { useState, type ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import { problemOf, useQuery } from "../../../lib/query.ts";
import form from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import { teamAdmin } from "../admin-client.ts";
import { usePeople } from "../people/people-store.ts";
import { folded, shownName, type Person } from "../people/person.ts";
import { Field, FormDialog } from "./parts.tsx";
import styles from "./teams.module.css";

/** The server's limit. */
const changedAtOnceMax = 250;
const shownMax = 200;
const findFrom = 8;

/** All groups, or those of a person. */
export function useGroups(userId = 0) {
  return useQuery({
    queryKey: ["admin", "groups", userId],
    queryFn: async () => (await teamAdmin.listGroups({ userId: BigInt(userId) })).groups,
  });
}

/** The members of a group. */
export function MembersDialog({ group, onClose }: { readonly group: Group; readonly onClose: () => void }): ReactNode {
  const { groupId, name, isFromProvider } = group;
  const people = usePeople();
  const members = useQuery({
    queryKey: ["admin", "members", String(groupId)],
    queryFn: async () => (await teamAdmin.listGroupMembers({ groupId })).members,
  });
  const save = async (changes: ReadonlyMap<bigint, boolean>) => {
    const all = [...changes];
    for (let start = 0; start < all.length; start += changedAtOnceMax) {
      const some = all.slice(start, start + changedAtOnceMax);
      const idsOf = (isAdded: boolean) => some.flatMap(([id, isIn]) => (isIn === isAdded ? id : []));
      await teamAdmin.changeGroupMembers({ groupId, addedIds: idsOf(true), removedIds: idsOf(false) });
    }
    return `The members of ${name} were saved`;
  };
  const text = isFromProvider
    ? "The sign-in provider fills this group. Whom you take out is back at their next sign-in if it still names them."
    : "Members get what is shared with the group. Whoever leaves loses that at once.";
  const choices = people.data?.map(({ userId, email, name: label }) => ({
    id: BigInt(userId),
    label: label || email,
    note: label && email,
    isClosed: isFromProvider,
  }));
  const checks = { choices, presentIds: members.data?.map(({ id }) => id), error: people.error ?? members.error };
  return <ChecksDialog title={`Members of ${name}`} text={text} {...checks} save={save} onClose={onClose} />;
}

/** The groups of a person. */
export function GroupsDialog({
  person,
  onClose,
}: {
  readonly person: Person;
  readonly onClose: () => void;
}): ReactNode {
  const [all, own] = [useGroups(), useGroups(person.userId)];
  const name = shownName(person);
  const save = async (changes: ReadonlyMap<bigint, boolean>) => {
    for (const [groupId, isIn] of changes)
      await teamAdmin.changeGroupMembers({ groupId, [isIn ? "addedIds" : "removedIds"]: [BigInt(person.userId)] });
    return `The groups of ${name} were saved`;
  };
  const choices = all.data?.map(({ groupId, name: label, isFromProvider }) => ({
    id: groupId,
    label,
    note: isFromProvider ? "from the sign-in provider" : "",
    isClosed: isFromProvider,
  }));
  const text =
    choices?.length === 0
      ? "There are no groups yet. Make one under Groups."
      : "They get what is shared with these groups.";
  const checks = { choices, presentIds: own.data?.map(({ groupId }) => groupId), error: all.error ?? own.error };
  return <ChecksDialog title={`Groups of ${name}`} text={text} {...checks} save={save} onClose={onClose} />;
}

interface ChecksDialogProps {
  readonly title: string;
  readonly text: string;
  /** Both are undefined while they load. One that is closed is only listed if it is present. */
  readonly choices: readonly { id: bigint; label: string; note: string; isClosed: boolean }[] | undefined;
  readonly presentIds: readonly bigint[] | undefined;
  readonly error: Error | null;
  /** Gets only what was changed here, so that what another administrator did meanwhile stays. */
  readonly save: (changes: ReadonlyMap<bigint, boolean>) => Promise<string>;
  readonly onClose: () => void;
}

function ChecksDialog({ choices, presentIds, error, save, ...dialog }: ChecksDialogProps): ReactNode {
  const [changes, setChanges] = useState<ReadonlyMap<bigint, boolean>>(new Map());
  const [wanted, setWanted] = useState("");
  const present = new Set(presentIds);
  const listed = (presentIds === undefined ? [] : (choices ?? []))
    .filter(({ id, isClosed }) => !isClosed || present.has(id))
    .toSorted((one, other) => Number(present.has(other.id)) - Number(present.has(one.id)));
  const found = listed.filter(({ label, note }) => folded(`${label} ${note}`).includes(folded(wanted.trim())));
  return (
    <FormDialog {...dialog} verb="Save" isDisabled={changes.size === 0} save={() => save(changes)}>
      {listed.length >= findFrom && (
        <Field label="Find" type="search" value={wanted} onChange={({ target }) => setWanted(target.value)} />
      )}
      <div className={styles["checks"]}>
        {found.slice(0, shownMax).map(({ id, label, note }) => (
          <label key={id} className={form["choice"]}>
            <input
              type="checkbox"
              checked={changes.get(id) ?? present.has(id)}
              onChange={({ target }) => setChanges(new Map(changes).set(id, target.checked))}
            />
            <span>
              {label} <span>{note}</span>
            </span>
          </label>
        ))}
        {found.length > shownMax && <p className={form["muted"]}>and {formatCount(found.length - shownMax)} more</p>}
        {found.length === 0 && wanted !== "" && <p className={form["muted"]}>Nothing has such a name.</p>}
      </div>
      {error !== null && <Problem text={problemOf(error)} />}
    </FormDialog>
  );
}
