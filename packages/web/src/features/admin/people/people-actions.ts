import { after } from "../../../lib/time.ts";
import type { MenuItem } from "../../../ui/overlay-store.ts";
import { admin } from "../admin-client.ts";
import { carryOut, invite, issuePasswordLink, openPeopleDialog } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

/** The menu of an account. Nobody can lock themselves out here. */
export function personActions(person: Person, isSelf: boolean): readonly MenuItem[] {
  const name = shownName(person);
  const userId = BigInt(person.userId);
  const enable = () => admin.changeUser({ userId, isDisabled: false });
  // The click that chose it would count as one outside the dialog and close it.
  const open = (kind: "change" | "codes" | "groups" | "disable" | "remove") => () =>
    void after(0, () => openPeopleDialog({ kind, person }));
  const items: Readonly<Record<string, MenuItem>> = {
    change: { label: "Name, role and space…", onSelect: open("change") },
    codes: { label: "Codes for signing in…", onSelect: open("codes") },
    groups: { label: "Groups…", onSelect: open("groups") },
    remove: { label: "Remove…", isDangerous: true, onSelect: open("remove") },
    invite: {
      label: "New invitation link",
      onSelect: () => void carryOut({ work: () => invite(person), done: `${name} has a new invitation` }),
    },
    password: {
      label: "Link for a new password",
      onSelect: () => void carryOut({ work: () => issuePasswordLink(person), done: `The link for ${name} is ready` }),
    },
    signOut: {
      label: "Sign out everywhere",
      onSelect: () =>
        void carryOut({
          work: () => admin.endUserSessions({ userId }),
          done: `${name} is signed out everywhere`,
        }),
    },
    enable: {
      label: "Enable",
      onSelect: () => void carryOut({ work: enable, done: `${name} can sign in again` }),
    },
    disable: { label: "Disable…", isDangerous: true, startsGroup: true, onSelect: open("disable") },
  };
  const names = {
    active: ["change", "groups", "codes", "password", ...(isSelf ? [] : ["signOut", "disable", "remove"])],
    invited: ["change", "groups", "codes", "invite", "disable", "remove"],
    disabled: ["change", "groups", "enable", "remove"],
  }[person.standing];
  return names.flatMap((each) => items[each] ?? []);
}
