/** The folders that ext4, NetApp, ZFS, Snapper, Synology and QNAP add to a volume for their own use. */
const volumeFolders: ReadonlySet<string> = new Set([
  "lost+found",
  ".snapshot",
  ".snapshots",
  ".zfs",
  "@eaDir",
  "#recycle",
  "#snapshot",
  "@Recycle",
  "@Recently-Snapshot",
]);

/** Whether a file system or a NAS device creates a folder of this name. A volume with only such folders is empty. */
export function isVolumeFolder(name: string): boolean {
  return volumeFolders.has(name);
}
