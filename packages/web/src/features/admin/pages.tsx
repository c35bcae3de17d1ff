/** The Admin pages other than the overview. They load together, because each lazy import adds to the first download. */
import { Navigate, useParams } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { NotFoundPage } from "../../ui/not-found-page.tsx";
import { DataPage } from "./data/data-page.tsx";
import { EncryptionPage } from "./encryption/encryption-page.tsx";
import { LinksPage } from "./links/links-page.tsx";
import { MastersPage } from "./masters/masters-page.tsx";
import { MachinesPage } from "./overview/machines-section.tsx";
import { TabbedPage } from "./parts/admin-sheet.tsx";
import { GuestsPage } from "./people/guests-page.tsx";
import { PeoplePage } from "./people/people-page.tsx";
import { AdvancedSettings, GeneralSettings } from "./settings/settings-page.tsx";
import { ClassesPage } from "./storage/classes-page.tsx";
import { GroupsPage } from "./teams/groups-page.tsx";
import { TeamFoldersPage } from "./teams/team-folders-page.tsx";
import { WebhooksPage } from "./webhooks/webhooks-page.tsx";

export { AddMachinePage } from "./add/add-machine-page.tsx";
export { MachinePage } from "./machine/machine-page.tsx";
export { NodePage } from "./machine/node-page.tsx";
export { BackupPage } from "./offsite/backup-page.tsx";
export { TargetPage } from "./offsite/target-page.tsx";

/** `/admin/machines`: the computers of the cluster. */
export function Machines(): ReactNode {
  return (
    <TabbedPage
      title="Machines"
      tabs={[
        { label: "All machines", content: <MachinesPage /> },
        { tab: "masters", label: "Masters", content: <MastersPage /> },
        { tab: "encryption", label: "Encryption", content: <EncryptionPage /> },
      ]}
    />
  );
}

/** `/admin/storage`: how files are protected. */
export function Storage(): ReactNode {
  return (
    <TabbedPage
      title="Storage"
      tabs={[
        { label: "Classes", content: <ClassesPage /> },
        { tab: "health", label: "Health", content: <DataPage /> },
      ]}
    />
  );
}

/** `/admin/people`: everyone who can sign in. */
export function People(): ReactNode {
  return (
    <TabbedPage
      title="People"
      tabs={[
        { label: "Users", content: <PeoplePage /> },
        { tab: "groups", label: "Groups", content: <GroupsPage /> },
        { tab: "guests", label: "Guests", content: <GuestsPage /> },
      ]}
    />
  );
}

/** `/admin/sharing`: what is shared within and outside the organisation. */
export function Sharing(): ReactNode {
  return (
    <TabbedPage
      title="Sharing"
      tabs={[
        { label: "Team folders", content: <TeamFoldersPage /> },
        { tab: "links", label: "Public links", content: <LinksPage /> },
      ]}
    />
  );
}

/** `/admin/settings`: the settings of the whole cluster. */
export function Settings(): ReactNode {
  return (
    <TabbedPage
      title="Settings"
      tabs={[
        { label: "General", content: <GeneralSettings /> },
        { tab: "webhooks", label: "Webhooks", content: <WebhooksPage /> },
        { tab: "advanced", label: "Advanced", content: <AdvancedSettings /> },
      ]}
    />
  );
}

const movedPages = [
  { from: "masters", to: "/admin/machines", tab: "masters" },
  { from: "encryption", to: "/admin/machines", tab: "encryption" },
  { from: "data", to: "/admin/storage", tab: "health" },
  { from: "offsite", to: "/admin/backup", tab: undefined },
  { from: "groups", to: "/admin/people", tab: "groups" },
  { from: "guests", to: "/admin/people", tab: "guests" },
  { from: "teams", to: "/admin/sharing", tab: undefined },
  { from: "links", to: "/admin/sharing", tab: "links" },
  { from: "webhooks", to: "/admin/settings", tab: "webhooks" },
] as const;

/** Redirects from the former address of an Admin page. */
export function MovedPage(): ReactNode {
  const { _splat: path = "" } = useParams({ from: "/inside/admin/$" });
  const [page = "", name = ""] = path.split("/");
  const moved = movedPages.find(({ from }) => from === page.toLowerCase());
  if (moved === undefined) return <NotFoundPage />;
  if (moved.from === "offsite" && name !== "") return <Navigate to="/admin/backup/$name" params={{ name }} replace />;
  return <Navigate to={moved.to} search={{ tab: moved.tab }} replace />;
}
