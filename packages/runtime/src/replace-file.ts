import type { Disk } from "./ports/disk.ts";

/**
 * Creates or replaces a small file durably. After a crash, the file has either the old or the new content. Disk errors
 * are passed on.
 */
export async function replaceFile(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  const file = await disk.open(`${path}.new`, "openOrCreate");
  try {
    await file.truncate(0);
    await file.write(bytes, 0);
    await file.syncData();
  } finally {
    await file.close();
  }
  await disk.rename(`${path}.new`, path);
  await disk.syncDirectory(path.slice(0, path.lastIndexOf("/")));
}
