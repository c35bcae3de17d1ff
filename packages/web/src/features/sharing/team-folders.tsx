/** Team folders as their members see them: on the Storage page, and in the share dialog. */
import { formatBytes, roles } from "@holdfast/base";
import type { TeamFolder } from "@holdfast/proto/master/v1/teams";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatExactDate } from "../../lib/format.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { closeDialog, openDialog } from "../../ui/overlay-store.ts";
import { useMay } from "../files/permissions.ts";
import { useTeamFolders } from "./team-client.ts";
import styles from "./teams.module.css";

/** Lists the user's team folders on the Storage page. It is hidden if there are none. */
export function TeamFoldersSection(): ReactNode {
  const { data: teamFolders = [] } = useTeamFolders();
  if (teamFolders.length === 0) return null;
  return (
    <section className={styles["section"]} aria-label="Team folders">
      <h2>Team folders, which take none of your space</h2>
      {teamFolders.map((team) => (
        <TeamRow key={team.teamId} team={team}>
          <Link to="/f/$folderId" params={{ folderId: String(team.entryId) }} className={styles["link"] ?? ""}>
            {team.name}
          </Link>
        </TeamRow>
      ))}
    </section>
  );
}

interface OwnershipProps {
  readonly entryId: number;
  /** Whether the entry has a parent folder that the user can see. */
  readonly isInFolder: boolean;
}

/** The last section of the share dialog: a team folder's usage, or the button that transfers ownership. */
export function Ownership({ entryId, isInFolder }: OwnershipProps): ReactNode {
  const team = useTeamFolders().data?.find((one) => Number(one.entryId) === entryId);
  const mayTransfer = useMay("purge", entryId) && isInFolder;
  if (team === undefined && !mayTransfer) return null;
  return (
    <div className={styles["owning"]}>
      {team !== undefined ? (
        <TeamRow team={team}>Team folder</TeamRow>
      ) : (
        <div className={styles["row"]}>
          <button type="button" className={styles["link"]} onClick={() => openDialog({ kind: "transfer", entryId })}>
            Transfer ownership…
          </button>
        </div>
      )}
    </div>
  );
}

function TeamRow({ team, children }: { readonly team: TeamFolder; readonly children: ReactNode }): ReactNode {
  const { name, appointment } = team;
  const usedBytes = Number(team.usedBytes);
  const quotaBytes = Number(team.quotaBytes);
  const trashBytes = Number(team.trashBytes);
  const role: number = team.role;
  return (
    <div className={styles["row"]}>
      <div className={styles["words"]}>
        {children}
        {quotaBytes > 0 && (
          <span className={styles["meter"]} aria-hidden>
            <span style={{ width: `${Math.min(100, (100 * usedBytes) / quotaBytes)}%` }} />
          </span>
        )}
        <small>
          {formatBytes(usedBytes)}
          {quotaBytes > 0 && ` of ${formatBytes(quotaBytes)}`} used
          {trashBytes > 0 && ` · ${formatBytes(trashBytes)} in its trash`}
        </small>
        {team.managers.length === 0 && <small>Nobody manages it. An administrator can appoint somebody.</small>}
        {appointment !== undefined && (
          <small>
            The administrator {nameOf(appointment.administrator)} made {nameOf(appointment.manager)} a manager on{" "}
            {formatExactDate(Number(appointment.atMs))}, because none was left.
          </small>
        )}
      </div>
      {role === roles.owner && (
        <Link
          to="/trash/team/$teamFolderId"
          params={{ teamFolderId: String(team.entryId) }}
          className={styles["link"] ?? ""}
          aria-label={`Open its trash: ${name}`}
          onClick={closeDialog}
        >
          Open its trash
        </Link>
      )}
    </div>
  );
}
