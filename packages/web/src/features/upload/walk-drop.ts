/** Some of the dropped or selected files and folders. */
export interface WalkChunk {
  /** Parents come before their children. */
  readonly folders: readonly string[];
  readonly files: readonly { readonly folderPath: string; readonly file: File }[];
}

const chunkFilesMax = 200;

/**
 * Reads dropped files and folders in chunks, so that large folders do not block the page. It calls `onUnreadable` for
 * each item that cannot be read.
 */
export function walkEntries(
  entries: readonly FileSystemEntry[],
  onUnreadable: (name: string) => void,
): AsyncGenerator<WalkChunk> {
  return walk(entries, {
    isFolder: (entry) => entry.isDirectory,
    childrenOf: async (entry) => (await readFolder(entry as FileSystemDirectoryEntry)).reverse(),
    fileOf: (entry) => readFile(entry as FileSystemFileEntry),
    onUnreadable,
  });
}

/** Like `walkEntries`, for handles that were stored before a reload. It skips the files for which `isDone` is true. */
export function walkHandles(
  roots: readonly FileSystemHandle[],
  options: { readonly isDone: (path: string) => boolean; readonly onUnreadable: (name: string) => void },
): AsyncGenerator<WalkChunk> {
  return walk(roots, {
    isFolder: (handle) => handle instanceof FileSystemDirectoryHandle,
    childrenOf: async (handle) => (handle as FileSystemDirectoryHandle).values(),
    fileOf: async (handle, path) => (options.isDone(path) ? undefined : (handle as FileSystemFileHandle).getFile()),
    onUnreadable: options.onUnreadable,
  });
}

/** Reads a tree through one of the browser's two file system APIs. */
interface TreeReader<Item> {
  readonly isFolder: (item: Item) => boolean;
  /** Lists a folder. The last child is visited first. */
  readonly childrenOf: (folder: Item) => Promise<Iterable<Item> | AsyncIterable<Item>>;
  /** Returns undefined for a file that is to be skipped. */
  readonly fileOf: (item: Item, path: string) => Promise<File | undefined>;
  readonly onUnreadable: (name: string) => void;
}

async function* walk<Item extends { readonly name: string }>(
  roots: readonly Item[],
  reader: TreeReader<Item>,
): AsyncGenerator<WalkChunk> {
  const stack = [...roots].reverse().map((item) => ({ item, folderPath: "" }));
  let chunk: { folders: string[]; files: { folderPath: string; file: File }[] } = { folders: [], files: [] };
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { item, folderPath } = next;
    const path = join(folderPath, item.name);
    try {
      if (reader.isFolder(item)) {
        chunk.folders.push(path);
        for await (const child of await reader.childrenOf(item)) stack.push({ item: child, folderPath: path });
      } else {
        const file = await reader.fileOf(item, path);
        if (file !== undefined) chunk.files.push({ folderPath, file });
      }
    } catch {
      // The browser cannot read this item. The user is notified, and the other items are still uploaded.
      reader.onUnreadable(item.name);
    }
    if (chunk.files.length + chunk.folders.length >= chunkFilesMax) {
      yield chunk;
      chunk = { folders: [], files: [] };
    }
  }
  yield chunk;
}

/** Like `walkEntries`, for files from a file chooser, whose folders are in `webkitRelativePath`. */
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

/**
 * Reads all entries of a folder. This takes repeated calls, because browsers return at most 100 entries per call, and
 * an empty list at the end.
 */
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
