import { open, rename } from "node:fs/promises";
import path from "node:path";

/**
 * Replaces a small file atomically and durably, so that after a power cut the file has either the old or the new
 * content. The file is readable only by its owner. File system errors are passed on.
 */
export async function writeFileDurably(file: string, content: string): Promise<void> {
  const temporary = `${file}.tmp`;
  const handle = await open(temporary, "w", 0o600);
  try {
    // The mode in `open` only applies to a new file.
    await handle.chmod(0o600);
    await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
  await syncFolder(path.dirname(file));
}

/** Makes new, renamed and removed entries of a folder survive a power cut. File system errors are passed on. */
export async function syncFolder(folder: string): Promise<void> {
  await using handle = await open(folder, "r");
  await handle.sync();
}
