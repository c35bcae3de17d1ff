import { formatBytes } from "@holdfast/base";
import type { Capacity } from "@holdfast/proto/machines/v1/machines";
import { Link } from "@tanstack/react-router";
import {
  Activity,
  Boxes,
  ChartNoAxesGantt,
  Contact,
  DatabaseBackup,
  Folder,
  Folders,
  Group,
  Layers,
  Link2,
  LockKeyhole,
  Network,
  Plus,
  Server,
  Settings2,
  Users,
  Webhook,
} from "lucide-react";
import type { ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import sidebar from "../../../ui/sidebar.module.css";
import { machinesWorstFirst, stateOf, type Snapshot } from "../model/snapshot.ts";
import { MachineLink } from "../parts/links.tsx";
import { StateMark } from "../parts/state-mark.tsx";
import { useClusterStore } from "./cluster-store.ts";
import styles from "./frame.module.css";

const machinesShownMax = 8;

interface Page {
  readonly to: string;
  readonly label: string;
  readonly icon: typeof Layers;
}

const pages: readonly Page[] = [
  { to: "/admin/data", label: "Data", icon: Layers },
  { to: "/admin/storage", label: "Storage classes", icon: Boxes },
  { to: "/admin/masters", label: "Masters", icon: Network },
  { to: "/admin/timeline", label: "Timeline", icon: ChartNoAxesGantt },
  { to: "/admin/offsite", label: "Off-site backup", icon: DatabaseBackup },
  { to: "/admin/encryption", label: "Encryption", icon: LockKeyhole },
  { to: "/admin/people", label: "People", icon: Users },
  { to: "/admin/guests", label: "Guests", icon: Contact },
  { to: "/admin/groups", label: "Groups", icon: Group },
  { to: "/admin/teams", label: "Team folders", icon: Folders },
  { to: "/admin/links", label: "Public links", icon: Link2 },
  { to: "/admin/webhooks", label: "Webhooks", icon: Webhook },
  { to: "/admin/settings", label: "Settings", icon: Settings2 },
];

/** The sidebar of the Admin pages, below the logo. */
export function AdminSidebar(): ReactNode {
  const snapshot = useClusterStore((state) => state.snapshot);
  return (
    <>
      <Link to="/admin/add" className={`${sidebar["new"]} ${styles["add"]}`} lang="en">
        <Plus size={20} aria-hidden />
        Add a machine
      </Link>
      <div className={styles["links"]} lang="en">
        <div className={sidebar["places"]}>
          <PageLink to="/admin" label="Overview" icon={Activity} />
          <PageLink to="/admin/machines" label="Machines" icon={Server} count={snapshot?.overview.machines.length} />
          {snapshot !== undefined && <MachineLinks snapshot={snapshot} />}
        </div>
        <div className={sidebar["places"]}>
          {pages.map((page) => (
            <PageLink key={page.to} {...page} />
          ))}
        </div>
        <div className={sidebar["places"]}>
          <PageLink to="/" label="Back to files" icon={Folder} />
        </div>
      </div>
      {snapshot?.overview.capacity !== undefined && <CapacityNote capacity={snapshot.overview.capacity} />}
    </>
  );
}

function PageLink({ to, label, icon: Icon, count }: Page & { readonly count?: number | undefined }): ReactNode {
  return (
    <Link
      to={to}
      className={sidebar["place"] ?? ""}
      activeOptions={{ exact: to !== "/admin/offsite", includeSearch: false }}
    >
      <Icon size={20} strokeWidth={1.5} aria-hidden />
      {label}
      {count !== undefined && <small className={styles["count"]}>{formatCount(count)}</small>}
    </Link>
  );
}

/**
 * Shows a link to each machine, in the usual order. If there are too many machines, only the least healthy are listed.
 */
function MachineLinks({ snapshot }: { readonly snapshot: Snapshot }): ReactNode {
  const { machines } = snapshot.overview;
  const shown = machines.length > machinesShownMax ? machinesWorstFirst(snapshot).slice(0, machinesShownMax) : machines;
  return shown.map((machine) => (
    <MachineLink key={machine.name} name={machine.name} className={`${sidebar["place"]} ${styles["machine"]}`}>
      <span>{machine.name}</span>
      <StateMark state={stateOf(snapshot, machine)} isWordHidden size={10} />
    </MachineLink>
  ));
}

function CapacityNote({ capacity }: { readonly capacity: Capacity }): ReactNode {
  const sizeBytes = Number(capacity.sizeBytes);
  if (sizeBytes === 0) return null;
  const usedBytes = sizeBytes - Number(capacity.freeBytes);
  const otherBytes = Number(capacity.otherBytes);
  return (
    <p className={styles["capacity"]} lang="en">
      <span aria-hidden>
        <i style={{ width: `${(100 * (usedBytes - otherBytes)) / sizeBytes}%` }} />
        <i style={{ width: `${(100 * otherBytes) / sizeBytes}%` }} />
      </span>
      <b>{formatBytes(usedBytes)}</b> of {formatBytes(sizeBytes)} used
      {capacity.silentBytes > 0n && `, ${formatBytes(Number(capacity.silentBytes))} offline`}
    </p>
  );
}
