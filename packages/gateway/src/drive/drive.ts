import type { Timers } from "@holdfast/runtime";
import { createBrowse, type Browse } from "./browse.ts";
import { createChange, type Change } from "./change.ts";
import type { ChangeFeed } from "./change-feed.ts";
import { createCopy, type Copy } from "./copy.ts";
import { createOpenFile, type OpenFileForReading, type ReadFileOptions } from "./read-file.ts";
import type { FileBytes, Masters } from "./ports.ts";
import { createSaveContent } from "./save-content.ts";
import { createUploads, type Uploads, type UploadsOptions } from "./uploads.ts";
import { createVersions, type Versions } from "./versions.ts";
import { createWatchChanges, type WatchChanges } from "./watch.ts";
import type { WriteFileOptions } from "./write-chunked.ts";
import { createWriteFile, type WriteFile } from "./write-file.ts";

/** All operations on a user's files and folders, independent of HTTP and Connect. */
export interface Drive extends Browse, Change, Copy, Versions {
  readonly writeFile: WriteFile;
  readonly openFile: OpenFileForReading;
  readonly uploads: Uploads;
  readonly watch: WatchChanges;
}

export interface DriveParts {
  readonly masters: Masters;
  readonly bytes: FileBytes;
  readonly feed: ChangeFeed;
  readonly timers: Timers;
  readonly options: Omit<WriteFileOptions & UploadsOptions & ReadFileOptions, "bytes" | "saveContent">;
}

/** Creates all operations. */
export function createDrive({ masters, bytes, feed, timers, options }: DriveParts): Drive {
  const openFile = createOpenFile(masters, { ...options, bytes });
  const saveContent = createSaveContent(openFile, timers);
  return {
    ...createBrowse(masters),
    ...createCopy(masters, saveContent),
    ...createVersions(masters, saveContent),
    ...createChange(masters, bytes),
    writeFile: createWriteFile(masters, { ...options, bytes, saveContent }),
    openFile,
    uploads: createUploads(masters, { ...options, bytes, saveContent }),
    watch: createWatchChanges({ masters, feed, timers }),
  };
}
