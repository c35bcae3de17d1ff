import type { Client } from "./client.ts";
import { nextcloudcmd, owncloudcmd, rcloneAsSyncApp } from "./sync-commands.ts";
import { cadaver, curl, litmus, rclone } from "./webdav-commands.ts";
import { davfs2, gvfs, libreOffice } from "./webdav-desktop.ts";

/** Every real client, in the order of the guide's table. After a change, rewrite that: see CONTRIBUTING.md. */
export const allClients: readonly Client[] = [
  litmus,
  rclone,
  cadaver,
  curl,
  gvfs,
  davfs2,
  libreOffice,
  nextcloudcmd,
  owncloudcmd,
  rcloneAsSyncApp,
];
