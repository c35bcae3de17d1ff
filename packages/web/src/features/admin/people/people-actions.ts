import { after } from "../../../lib/time.ts";
import type { MenuItem } from "../../../ui/overlay-store.ts";
import { admin } from "../admin-client.ts";
import { carryOut, invite, issuePasswordLink, openPeopleDialog } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

/**
 * Returns the menu for an account. Administrators are not offered actions that would lock them out of their own
 * account.
 */
export function personActions(person: Person, isSelf: boolean): readonly MenuItem[] {
  const name = shownName(person);
  const userId = BigInt(person.userId);
  const enable = () => admin.changeUser({ userId, isDisabled: false });
  const signOutAll = () => admin.endUserSessions({ userId });
  // The dialog opens with a short delay, because the click on the menu item would otherwise count as a click outside
  // the dialog and close it.
  const open = (kind: "change" | "codes" | "groups" | "disable" | "remove") => () =>
    void after(0, () => openPeopleDialog({ kind, person }));
  const items = {
    change: { label: "Edit account…", onSelect: open("change") },
    codes: { label: "Two-factor authentication…", onSelect: open("codes") },
    groups: { label: "Groups…", onSelect: open("groups") },
    remove: { label: "Delete…", isDangerous: true, onSelect: open("remove") },
    invite: {
      label: "Create new invitation link",
      onSelect: () =>
        void carryOut({
          work: () => invite([{ email: person.email, name: "" }], {}),
          done: `${name} has a new invitation`,
        }),
    },
    password: {
      label: "Create password reset link",
      onSelect: () => void carryOut({ work: () => issuePasswordLink(person), done: `The link for ${name} is ready` }),
    },
    signOut: {
      label: "Sign out everywhere",
      onSelect: () => void carryOut({ work: signOutAll, done: `${name} is signed out everywhere` }),
    },
    enable: { label: "Enable", onSelect: () => void carryOut({ work: enable, done: `${name} can sign in again` }) },
    disable: { label: "Disable…", isDangerous: true, startsGroup: true, onSelect: open("disable") },
  } satisfies Record<string, MenuItem>;
  const { change, groups, codes, password, signOut, disable, remove } = items;
  if (person.standing === "disabled") return [change, groups, items.enable, remove];
  if (person.standing === "invited") return [change, groups, codes, items.invite, disable, remove];
  return [
    change,
    groups,
    codes,
    ...(person.isFromDirectory ? [] : [password]),
    ...(isSelf ? [] : [signOut, disable, remove]),
  ];
}
