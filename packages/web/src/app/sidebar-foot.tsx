import { Link } from "@tanstack/react-router";
import { CloudDownload, MonitorSmartphone } from "lucide-react";
import type { ReactNode } from "react";
import { isGuest, useSession } from "../features/auth/session.ts";
import { useOffline } from "../features/offline/offline-store.ts";
import { UsageNote } from "../features/storage/usage-note.tsx";
import { t } from "../lib/i18n.ts";
import sidebar from "../ui/sidebar.module.css";

/** The bottom of the sidebar. It is loaded after the first view. */
export function SidebarFoot(): ReactNode {
  const hasOfflineFiles = useOffline(({ chosenIds }) => chosenIds.length > 0);
  const isUnconfirmed = useSession((state) => state.signedIn?.isUnconfirmed === true);
  if (isGuest())
    return (
      <div className={sidebar.foot}>
        <p className={sidebar.note}>{t("You are a guest. You can see only what has been shared with you.")}</p>
      </div>
    );
  return (
    <div className={sidebar.foot}>
      {(hasOfflineFiles || isUnconfirmed) && (
        <Link to="/offline" className={sidebar.place}>
          <CloudDownload size={20} strokeWidth={1.5} aria-hidden />
          {t("Offline files")}
        </Link>
      )}
      <Link to="/connect" className={sidebar.place}>
        <MonitorSmartphone size={20} strokeWidth={1.5} aria-hidden />
        {t("Connect a device")}
      </Link>
      <UsageNote />
    </div>
  );
}
