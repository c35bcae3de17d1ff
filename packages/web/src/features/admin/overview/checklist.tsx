import { useNavigate } from "@tanstack/react-router";
import { Circle, CircleCheck } from "lucide-react";
import { useEffect, type ReactNode } from "react";
import { useQuery } from "../../../lib/query.ts";
import { offerUpload, pickFiles } from "../../../lib/upload-port.ts";
import { Button } from "../../../ui/button.tsx";
import { useSession } from "../../auth/session.ts";
import { folderName } from "../../files/drive-store.ts";
import { admin, teamAdmin } from "../admin-client.ts";
import { openAdminDialog } from "../admin-store.ts";
import { useClusterStore } from "../frame/cluster-store.ts";
import { offsite } from "../offsite/use-offsite.ts";
import parts from "../parts/parts.module.css";
import { openPeopleDialog } from "../people/people-store.ts";
import { useAdmin } from "../use-admin.ts";
import { dismissChecklist } from "./checklist-place.ts";
import styles from "./checklist.module.css";
import { watchFirstUpload } from "./first-upload.ts";

interface Step {
  readonly title: string;
  /** Why the step is worth taking. */
  readonly text: string;
  readonly isDone: boolean;
  readonly start: () => void;
}

async function readProgress() {
  const [mail, { users }, { teamFolders }, { targets }] = await Promise.all([
    admin.getMailSettings({}),
    admin.listUsers({}),
    teamAdmin.listAllTeamFolders({}),
    offsite.listTargets({}),
  ]);
  return {
    hasMail: mail.isOverridden || mail.settings !== undefined,
    hasPeople: users.length > 1,
    hasTeamFolder: teamFolders.length > 0,
    hasBackup: targets.some(({ isReadOnly, hasIntactSnapshot }) => !isReadOnly && hasIntactSnapshot),
  };
}

/** Returns the steps after the first upload, or undefined until it is known which of them are done. */
function useSteps(): readonly Step[] | undefined {
  const { backupKey } = useAdmin().overview;
  const navigate = useNavigate();
  const { data } = useQuery({ queryKey: ["admin", "checklist"], queryFn: readProgress });
  if (data === undefined) return undefined;
  return [
    {
      title: "Save the backup key",
      text: "You need it to restore a backup on another machine.",
      isDone: backupKey !== undefined && (!backupKey.isOnServer || backupKey.downloadedAtMs > 0n),
      start: () => void navigate({ to: "/admin/backup" }),
    },
    {
      title: "Set up e-mail",
      text: "Holdfast can then send invitations and alerts.",
      isDone: data.hasMail,
      start: () => void navigate({ to: "/admin/settings" }),
    },
    {
      title: "Invite people",
      text: "Everyone gets their own files, and can share them.",
      isDone: data.hasPeople,
      start: () => void navigate({ to: "/admin/people" }).then(() => openPeopleDialog({ kind: "invite" })),
    },
    {
      title: "Create a team folder",
      text: "Its files belong to the team, and stay when people leave.",
      isDone: data.hasTeamFolder,
      start: () => void navigate({ to: "/admin/sharing" }),
    },
    {
      title: "Set up an off-site backup",
      text: "It protects your files if you lose all your machines.",
      isDone: data.hasBackup,
      start: () => void navigate({ to: "/admin/backup" }),
    },
  ];
}

/** Lists the first steps in a new cluster, until they are all done. See `useChecklistPlace` for the places. */
export function Checklist({ place }: { readonly place: "chart" | "line" }): ReactNode {
  const { clusterId } = useAdmin().cluster;
  const steps = useSteps();
  if (place === "line" && steps?.some(({ isDone }) => !isDone) !== true) return null;
  return (
    <section className={place === "line" ? styles.line : styles.large} aria-labelledby="checklist">
      <h2 id="checklist">Get started</h2>
      <ol>
        {place === "chart" && <UploadStep />}
        {steps?.map(({ title, text, isDone, start }) => (
          <li key={title} data-done={isDone}>
            {isDone ? <CircleCheck role="img" aria-label="Done" /> : <Circle aria-hidden />}
            <button type="button" className={parts.textButton} onClick={start}>
              {title}
            </button>
            {place === "chart" && <p>{text}</p>}
          </li>
        ))}
      </ol>
      <button type="button" className={parts.textButton} onClick={() => dismissChecklist(clusterId)}>
        Dismiss
      </button>
    </section>
  );
}

/** Uploads files to My files and opens that page, where `watchFirstUpload` continues the introduction. */
function UploadStep(): ReactNode {
  const navigate = useNavigate();
  const rootId = useSession(({ signedIn }) => signedIn?.rootId ?? 0);
  const { nodes } = useAdmin().cluster;
  useEffect(() => {
    watchFirstUpload((nodeName) => {
      const known = useClusterStore.getState().snapshot?.cluster.nodes ?? nodes;
      const nodeIds = known.filter(({ name }) => name === nodeName).map(({ nodeId }) => nodeId);
      void navigate({ to: "/admin" }).then(() => openAdminDialog({ kind: "testFailure", nodeIds, zone: "" }));
    });
  }, []);
  const upload = async (files: readonly File[]) => {
    await navigate({ to: "/" });
    offerUpload({ parentId: rootId, folderName: folderName(rootId), files });
  };
  return (
    <li className={styles.first}>
      <Circle aria-hidden />
      <h3>Upload your files</h3>
      <p>You then see where they are stored, and can test a failure.</p>
      <Button
        look="primary"
        data-main-action
        onClick={() => pickFiles({ multiple: true }, (files) => void upload(files))}
      >
        Choose files
      </Button>
    </li>
  );
}
