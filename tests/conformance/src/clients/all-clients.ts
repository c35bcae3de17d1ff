import type { Client } from "./client.ts";
import { awsCli1, awsCli2, duckDb, mc, rcloneForS3, restic, s5cmd } from "./s3-commands.ts";
import { boto3, deltalake, javaScriptSdk, pyarrow } from "./s3-libraries.ts";
import { nextcloudcmd, owncloudcmd, rcloneAsSyncApp } from "./sync-commands.ts";
import { cadaver, curl, litmus, rclone } from "./webdav-commands.ts";
import { davfs2, gvfs, libreOffice } from "./webdav-desktop.ts";

export const davClients: readonly Client[] = [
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

export const s3Clients: readonly Client[] = [
  awsCli1,
  awsCli2,
  rcloneForS3,
  restic,
  mc,
  s5cmd,
  boto3,
  javaScriptSdk,
  duckDb,
  pyarrow,
  deltalake,
];

/** Every real client, by the page of docs/how-to whose table has it, in its order. After a change, rewrite that: see CONTRIBUTING.md. */
export const clientsByGuide = { "connect-devices.md": davClients, "use-s3.md": s3Clients } as const;
