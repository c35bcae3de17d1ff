import type { Group } from "@holdfast/proto/master/v1/teams";
import { Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { teamAdmin } from "../admin-client.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import { MembersDialog, useGroups } from "./memberships.tsx";
import { Field, FormDialog, NamedTable, type NamedRow } from "./parts.tsx";

/** `/admin/groups`: the groups that people can share with. */
export function GroupsPage(): ReactNode {
  const { data: groups, error } = useGroups();
  const [dialog, show] = useState<ReactNode>();
  const close = () => show(undefined);
  const rowOf = (group: Group): NamedRow => ({
    name: group.name,
    cells: [
      formatCount(group.memberCount),
      formatCount(group.shareCount),
      group.isFromProvider ? "Sign-in provider" : "Administrators",
    ],
    actions: [
      { label: "Members…", onSelect: () => show(<MembersDialog group={group} onClose={close} />) },
      ...(group.isFromProvider
        ? []
        : [{ label: "Rename…", onSelect: () => show(<NameDialog group={group} onClose={close} />) }]),
      { label: "Remove…", isDangerous: true, onSelect: () => show(<RemoveDialog group={group} onClose={close} />) },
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
        titles={["Members", "Shares", "Kept by"]}
        rows={groups?.map(rowOf)}
        error={error}
        empty="No groups yet. With a group, people share with many at once, and also with those who join later."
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
    return group === undefined ? `${name} was made. Its menu adds members` : `${group.name} is named ${name} now`;
  };
  const [title, verb] = group === undefined ? ["New group", "Create group"] : [`Rename ${group.name}`, "Rename"];
  return (
    <FormDialog title={title} verb={verb} save={save} onClose={onClose}>
      <Field
        label="Name"
        name="name"
        defaultValue={group?.name}
        maxLength={100}
        required
        hint="Everybody with an account can see it."
      />
    </FormDialog>
  );
}

function RemoveDialog({ group, onClose }: { readonly group: Group; readonly onClose: () => void }): ReactNode {
  const { groupId, name, shareCount, isFromProvider } = group;
  const save = async () => {
    await teamAdmin.removeGroup({ groupId });
    return `${name} was removed`;
  };
  const loss =
    shareCount === 0
      ? "Nothing is shared with it."
      : `This ends its ${formatItems(shareCount, "share")}, and cannot be undone. No file is deleted.`;
  const text = `${loss}${isFromProvider ? " It comes back, without shares, when a member signs in." : ""}`;
  return <FormDialog title={`Remove ${name}?`} text={text} verb="Remove" isDangerous save={save} onClose={onClose} />;
}
