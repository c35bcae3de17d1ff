import { groupNameLengthMax } from "@holdfast/base";
import type { Group } from "@holdfast/proto/master/v1/teams";
import { Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { teamAdmin } from "../admin-client.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import { Field, FormDialog } from "../parts/form-dialog.tsx";
import { MembersDialog, useGroups } from "./memberships.tsx";
import { NamedTable, type NamedRow } from "./named-table.tsx";

/** `/admin/people?tab=groups`: the groups that people can share with. */
export function GroupsPage(): ReactNode {
  const { data: groups, error } = useGroups();
  const [dialog, show] = useState<ReactNode>();
  const close = () => show(undefined);
  const rowOf = (group: Group): NamedRow => ({
    name: group.name,
    cells: [
      formatCount(group.memberCount),
      formatCount(group.shareCount),
      group.isFromDirectory === true
        ? "Directory"
        : group.isFromProvider
          ? "Single sign-on provider"
          : "Administrators",
    ],
    actions: [
      { label: "Members…", onSelect: () => show(<MembersDialog group={group} onClose={close} />) },
      ...(group.isFromProvider
        ? []
        : [{ label: "Rename…", onSelect: () => show(<NameDialog group={group} onClose={close} />) }]),
      { label: "Delete…", isDangerous: true, onSelect: () => show(<RemoveDialog group={group} onClose={close} />) },
    ],
  });
  return (
    <AdminSheet
      title="Groups"
      actions={
        <Button look="primary" data-main-action onClick={() => show(<NameDialog onClose={close} />)}>
          <Plus size={16} aria-hidden />
          New group
        </Button>
      }
    >
      <NamedTable
        label="Groups"
        titles={["Members", "Shares", "Managed by"]}
        rows={groups?.map(rowOf)}
        error={error}
        empty="No groups yet. Share with a group to give access to all its members, including those who join later."
      />
      {dialog}
    </AdminSheet>
  );
}

function NameDialog({ group, onClose }: { readonly group?: Group; readonly onClose: () => void }): ReactNode {
  const save = async (field: (name: string) => string) => {
    const name = field("name");
    if (group === undefined) await teamAdmin.createGroup({ requestId: randomHex(), name });
    else await teamAdmin.renameGroup({ groupId: group.groupId, name });
    return group === undefined
      ? `${name} was created. Open its menu to add members`
      : `${group.name} was renamed to ${name}`;
  };
  const [title, verb] = group === undefined ? ["New group", "Create group"] : [`Rename ${group.name}`, "Rename"];
  return (
    <FormDialog title={title} verb={verb} save={save} onClose={onClose}>
      <Field
        label="Name"
        name="name"
        defaultValue={group?.name}
        maxLength={groupNameLengthMax}
        required
        hint="All users can see this name."
      />
    </FormDialog>
  );
}

function RemoveDialog({ group, onClose }: { readonly group: Group; readonly onClose: () => void }): ReactNode {
  const { groupId, name, shareCount, isFromProvider } = group;
  const save = async () => {
    await teamAdmin.removeGroup({ groupId });
    return `${name} was deleted`;
  };
  const loss =
    shareCount === 0
      ? "Nothing is shared with this group."
      : `This removes the group’s ${formatItems(shareCount, "share")} and can’t be undone. No files are deleted.`;
  const when = group.isFromDirectory === true ? "if it still matches --ldap-groups" : "when a member signs in";
  const text = `${loss}${isFromProvider ? ` The group is created again, without its shares, ${when}.` : ""}`;
  return <FormDialog title={`Delete ${name}?`} text={text} verb="Delete" isDangerous save={save} onClose={onClose} />;
}
