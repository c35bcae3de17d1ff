import { formatBytes, groupNameLengthMax, HoldfastError, includesRole, listWords, roles } from "@holdfast/base";
import type { TeamFolder } from "@holdfast/proto/master/v1/teams";
import { useNavigate } from "@tanstack/react-router";
import { Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { emailInput } from "../../../lib/form-text.ts";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { nameOf } from "../../../lib/profile-words.ts";
import { useQuery } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { useSession } from "../../auth/session.ts";
import { openShareDialog } from "../../notifications/share-search.ts";
import { teams } from "../../sharing/team-client.ts";
import { teamAdmin } from "../admin-client.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import { changedFields } from "../parts/changed-fields.ts";
import { Field, FormDialog, SelectField } from "../parts/form-dialog.tsx";
import { usePeople } from "../people/people-store.ts";
import { Stored } from "../people/people-table.tsx";
import { quotaFromText, quotaToText } from "../people/person.ts";
import { useGroups } from "./memberships.tsx";
import { NamedTable, type NamedRow } from "./named-table.tsx";
import styles from "./teams.module.css";

const refreshMs = 30_000;

/** `/admin/sharing`: lists and manages team folders. */
export function TeamFoldersPage(): ReactNode {
  const { data: teamFolders, error } = useQuery({
    queryKey: ["admin", "team folders"],
    queryFn: async () => (await teamAdmin.listAllTeamFolders({})).teamFolders,
    refetchInterval: refreshMs,
  });
  const { data: joined } = useQuery({
    queryKey: ["admin", "joined team folders"],
    queryFn: async () => (await teams.listTeamFolders({})).teamFolders,
  });
  const navigate = useNavigate();
  const [dialog, show] = useState<ReactNode>();
  const close = () => show(undefined);
  const rowOf = (team: TeamFolder): NamedRow => {
    const props = { team, onClose: close };
    const appoint = { label: "Assign a manager…", onSelect: () => show(<AppointDialog {...props} />) };
    const managed = joined?.find(({ teamId, role }) => teamId === team.teamId && includesRole(role, roles.manager));
    const members = managed && {
      label: "Members…",
      onSelect: () =>
        void navigate({ to: "/open/$entryId", params: { entryId: String(managed.entryId) }, search: openShareDialog }),
    };
    return {
      name: team.name,
      cells: [
        listWords(team.managers.map(nameOf)) || <span className={styles.warning}>◐ no manager</span>,
        formatCount(team.memberCount),
        <Stored key="stored" usedBytes={Number(team.usedBytes)} quotaBytes={Number(team.quotaBytes)} />,
      ],
      actions: [
        ...(members === undefined ? [] : [members]),
        ...(team.managers.length === 0 ? [appoint] : []),
        { label: "Edit…", onSelect: () => show(<SettingsDialog {...props} />) },
        { label: "Delete…", isDangerous: true, onSelect: () => show(<RemoveDialog {...props} />) },
      ],
    };
  };
  return (
    <AdminSheet
      title="Team folders"
      actions={
        <Button look="primary" data-main-action onClick={() => show(<SettingsDialog onClose={close} />)}>
          <Plus size={16} aria-hidden />
          New team folder
        </Button>
      }
    >
      <NamedTable
        label="Team folders"
        titles={["Managers", "Members", "Storage used"]}
        rows={teamFolders?.map(rowOf)}
        error={error}
        empty="No team folders yet. A team folder belongs to the team rather than to one user. It has its own quota and trash, and remains when people leave."
      />
      {dialog}
    </AdminSheet>
  );
}

interface TeamDialogProps {
  readonly team: TeamFolder;
  readonly onClose: () => void;
}

/** Edits a team folder, or creates one if `team` is absent. */
function SettingsDialog({ team, onClose }: Partial<TeamDialogProps> & Pick<TeamDialogProps, "onClose">): ReactNode {
  const save = async (field: (name: string) => string) => {
    const quota = quotaFromText(field("quota"));
    if (quota === undefined)
      throw new HoldfastError("invalidArgument", "Enter the quota as a number of GB, such as 50.");
    const settings = { name: field("name"), quotaBytes: BigInt(quota) };
    if (team === undefined)
      await teamAdmin.createTeamFolder({ requestId: randomHex(), ...settings, managerName: field("manager") });
    else {
      const shown = { name: team.name, quotaBytes: team.quotaBytes, editorsMayLink: team.editorsMayLink === true };
      const edited = { ...settings, editorsMayLink: field("links") === "editors" };
      await teamAdmin.changeTeamFolder({ teamId: team.teamId, ...changedFields(shown, edited) });
    }
    return `${settings.name} was ${team === undefined ? "created" : "saved"}`;
  };
  const [title, verb] = team === undefined ? ["New team folder", "Create team folder"] : [team.name, "Save"];
  return (
    <FormDialog title={title} verb={verb} save={save} onClose={onClose}>
      <Field label="Name" name="name" defaultValue={team?.name} maxLength={groupNameLengthMax} required />
      <Field
        label="Storage quota (GB)"
        name="quota"
        inputMode="decimal"
        placeholder="No limit"
        defaultValue={quotaToText(Number(team?.quotaBytes ?? 0))}
        hint="Includes files, older versions and the trash."
      />
      {team !== undefined && (
        <SelectField
          label="Who can create public links"
          name="links"
          defaultValue={team.editorsMayLink ? "editors" : "managers"}
          choices={[
            ["managers", "Only managers"],
            ["editors", "Managers and editors"],
          ]}
          hint="If you change this to “Only managers”, the links that editors have created stop working."
        />
      )}
      {team === undefined && (
        <ManagerField
          defaultValue={useSession.getState().signedIn?.email ?? ""}
          hint="The manager adds the members. If you choose someone else, you won’t have access to the folder."
        />
      )}
    </FormDialog>
  );
}

/** A failure to load the suggestions is not reported, because the administrator can still type a name. */
function ManagerField(props: { readonly hint: string; readonly defaultValue?: string }): ReactNode {
  const people = (usePeople().data ?? []).filter(({ standing }) => standing !== "disabled");
  const groups = (useGroups().data ?? []).map(({ name }) => ({ value: name, label: "Group" }));
  const suggestions = [...people.map(({ email, name }) => ({ value: email, label: name })), ...groups];
  return (
    <Field
      label="Manager"
      name="manager"
      placeholder="E-mail address or group"
      required
      {...props}
      suggestions={suggestions}
    />
  );
}

function AppointDialog({ team: { teamId, name }, onClose }: TeamDialogProps): ReactNode {
  const save = async (field: (name: string) => string) => {
    await teamAdmin.appointManager({ teamId, managerName: field("manager") });
    return `${field("manager")} is now a manager of ${name}`;
  };
  return (
    <FormDialog title={`Assign a manager to ${name}`} verb="Assign" save={save} onClose={onClose}>
      <ManagerField hint="The manager can access all files in the folder. Its members can see that you assigned the manager." />
    </FormDialog>
  );
}

function RemoveDialog({ team, onClose }: TeamDialogProps): ReactNode {
  const { teamId, name, managers } = team;
  const isEmpty = team.entryCount === 0n;
  const save = async (field: (name: string) => string) => {
    const { folderName } = await teamAdmin.removeTeamFolder({ teamId, heirEmail: field("heir") });
    return isEmpty ? `${name} was deleted` : `${field("heir")} now has the files in “${folderName}”`;
  };
  const suggestions = managers.flatMap(({ email, name: label }) => (email === "" ? [] : { value: email, label }));
  const held = `${formatItems(Number(team.entryCount), "item")}, ${formatBytes(Number(team.usedBytes))}`;
  const text = isEmpty
    ? "This team folder and its trash are empty."
    : "No files are deleted. The files and the trash are transferred to one of the managers. Members and public links keep their access.";
  return (
    <FormDialog title={`Delete ${name}?`} text={text} verb="Delete" isDangerous save={save} onClose={onClose}>
      {!isEmpty && (
        <Field
          label={`Manager who receives the files (${held})`}
          name="heir"
          {...emailInput}
          required
          defaultValue={suggestions[0]?.value}
          suggestions={suggestions}
          hint={
            managers.length === 0
              ? "This team folder has no manager. Assign one first."
              : "The files will count towards this user’s storage quota."
          }
        />
      )}
    </FormDialog>
  );
}
