/** Some of the dropped or selected files and folders. */
export interface WalkChunk {
  /** Parents come before their children. */
  readonly folders: readonly string[];
  readonly files: readonly { readonly folderPath: string; readonly file: File }[];
}

const chunkFilesMax = 200;

/**
 * Reads dropped files and folders in pieces, so that large folders do not block the page. `onUnreadable` is called for
 * unreadable ones.
 */
export async function* walkEntries(
  entries: readonly FileSystemEntry[],
  onUnreadable: (name: string) => void,
): AsyncGenerator<WalkChunk> {
  const stack = [...entries].reverse().map((entry) => ({ entry, folderPath: "" }));
  let chunk: { folders: string[]; files: { folderPath: string; file: File }[] } = { folders: [], files: [] };
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { entry, folderPath } = next;
    try {
      if (entry.isDirectory) {
        const path = join(folderPath, entry.name);
        chunk.folders.push(path);
        const children = await readFolder(entry as FileSystemDirectoryEntry);
        for (const child of children.reverse()) stack.push({ entry: child, folderPath: path });
      } else chunk.files.push({ folderPath, file: await readFile(entry as FileSystemFileEntry) });
    } catch {
      // The browser cannot read this item. The user is told, and the other items are still uploaded.
      onUnreadable(entry.name);
    }
    if (chunk.files.length + chunk.folders.length >= chunkFilesMax) {
      yield chunk;
      chunk = { folders: [], files: [] };
    }
  }
  yield chunk;
}

/** As `walkEntries`, for handles that were stored before a reload. `isDone`: whether a path is already uploaded. */
export async function* walkHandles(
  roots: readonly FileSystemHandle[],
  options: { readonly isDone: (path: string) => boolean; readonly onUnreadable: (name: string) => void },
): AsyncGenerator<WalkChunk> {
  const stack = [...roots].reverse().map((handle) => ({ handle, folderPath: "" }));
  let chunk: { folders: string[]; files: { folderPath: string; file: File }[] } = { folders: [], files: [] };
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { handle, folderPath } = next;
    const path = join(folderPath, handle.name);
    try {
      if (handle instanceof FileSystemDirectoryHandle) {
        chunk.folders.push(path);
        for await (const child of handle.values()) stack.push({ handle: child, folderPath: path });
      } else if (handle instanceof FileSystemFileHandle && !options.isDone(path))
        chunk.files.push({ folderPath, file: await handle.getFile() });
    } catch {
      // The browser cannot read this item. The user is told, and the other items are still uploaded.
      options.onUnreadable(handle.name);
    }
    if (chunk.files.length + chunk.folders.length >= chunkFilesMax) {
      yield chunk;
      chunk = { folders: [], files: [] };
    }
  }
  yield chunk;
}

/** As `walkEntries`, for files from a file chooser, whose folders are in `webkitRelativePath`. */
export function* chunkFiles(files: readonly File[]): Generator<WalkChunk> {
  for (let start = 0; start < files.length; start += chunkFilesMax) {
    const chunk = files
      .slice(start, start + chunkFilesMax)
      .map((file) => ({ folderPath: folderOf(file.webkitRelativePath), file }));
    yield { folders: [], files: chunk };
  }
}

function folderOf(relativePath: string): string {
  const slash = relativePath.lastIndexOf("/");
  return slash < 0 ? "" : relativePath.slice(0, slash).normalize("NFC");
}

/** Joins a path and a name in Unicode form NFC, in which names are stored. */
export function join(path: string, name: string): string {
  return (path === "" ? name : `${path}/${name}`).normalize("NFC");
}

/** Browsers return at most 100 entries per call, and an empty list at the end. */
async function readFolder(folder: FileSystemDirectoryEntry): Promise<FileSystemEntry[]> {
  const reader = folder.createReader();
  const all: FileSystemEntry[] = [];
  for (;;) {
    const some = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) return all;
    all.push(...some);
  }
}

function readFile(entry: FileSystemFileEntry): Promise<File> {
  return new Promise((resolve, reject) => entry.file(resolve, reject));
}
