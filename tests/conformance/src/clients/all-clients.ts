import type { Client } from "./client.ts";
import { nextcloudcmd, owncloudcmd, rcloneAsSyncApp } from "./sync-commands.ts";
import { curl, rclone } from "./webdav-commands.ts";
import { gvfs } from "./webdav-desktop.ts";

/** Every real client, in the order of the guide's table. After a change, rewrite that: see CONTRIBUTING.md. */
export const allClients: readonly Client[] = [rclone, curl, gvfs, nextcloudcmd, owncloudcmd, rcloneAsSyncApp];
