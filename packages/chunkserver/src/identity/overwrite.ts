import type { Disk } from "@holdfast/runtime";

/**
 * Durably overwrites a small file in place, so no free disk space is needed. Does nothing and returns false unless the
 * existing file has the same length as the new content. Disk errors are passed on.
 */
export async function overwrite(disk: Disk, path: string, content: string): Promise<boolean> {
  const bytes = new TextEncoder().encode(content);
  if ((await disk.stat(path))?.sizeBytes !== bytes.length) return false;
  const file = await disk.open(path, "readWrite");
  try {
    await file.write(bytes, 0);
    await file.syncData();
  } finally {
    await file.close();
  }
  return true;
}
