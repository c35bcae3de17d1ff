/** What to do if a file with the same name exists. "ask" uploads nothing until the user has decided. */
export type ConflictChoice = "ask" | "keepBoth" | "replace" | "skip";

/**
 * The state of an upload. It is `asking` while the user must decide about a name conflict, `identical` if a file with
 * the same name and content is already stored, and `retrying` while it waits for its next attempt. A `paused` or
 * `failed` upload continues only when the user asks for it.
 */
export type UploadStatus =
  | "waiting"
  | "comparing"
  | "uploading"
  | "finishing"
  | "retrying"
  | "paused"
  | "asking"
  | "failed"
  | "done"
  | "identical"
  | "skipped"
  | "cancelled";

/** A file to upload. Only the queue may change it. */
export interface UploadItem {
  readonly id: number;
  readonly batchId: number;
  readonly name: string;
  /** Folder within the batch, such as "a/b"; "" for the batch's own folder. */
  readonly folderPath: string;
  readonly sizeBytes: number;
  /** 32 hex digits: the request id of a small file, or the upload id of a large one. */
  uploadId: string;
  /** An earlier page started the upload, or the file has changed: the stored parts must be compared with it. */
  isResumed: boolean;
  /** How the upload was begun under `uploadId`. The server refuses that id for any other request. */
  sent: { readonly isInParts: boolean; readonly choice: ConflictChoice } | undefined;
  /** The file has changed once while it was sent. */
  hasChanged: boolean;
  status: UploadStatus;
  choice: ConflictChoice;
  /**
   * Whether it was compared with the stored file of the same name. `due` means that the server refused the name, so the
   * comparison comes next.
   */
  comparison: "none" | "due" | "made";
  /** Number of failures since the last progress. */
  attempt: number;
  retryAtMs: number;
  /** Error message for the user. */
  problem: string;
  /** Whether it failed because the quota is used up or the cluster is full. */
  isOutOfRoom: boolean;
  /** This is set once the server has started a multipart upload. */
  parts: UploadParts | undefined;
  /** The bytes sent by each open request, by part number. A request that is not for a part uses the key 0. */
  readonly inFlight: Map<number, number>;
  /** Bytes confirmed by the server. */
  storedBytes: number;
}

/** The parts of a large file. */
export interface UploadParts {
  readonly partSizeBytes: number;
  readonly count: number;
  readonly stored: Set<number>;
  /** The next part that was never sent; failed parts are in `again`. */
  next: number;
  readonly again: number[];
}

export interface NewUpload {
  readonly name: string;
  readonly folderPath: string;
  readonly sizeBytes: number;
  /** Id of an interrupted upload of the same file. */
  readonly resumedUploadId?: string;
}

export function makeItem(
  id: number,
  batchId: number,
  upload: NewUpload & { readonly uploadId: string; readonly choice: ConflictChoice },
): UploadItem {
  return {
    id,
    batchId,
    name: upload.name,
    folderPath: upload.folderPath,
    sizeBytes: upload.sizeBytes,
    uploadId: upload.uploadId,
    isResumed: upload.resumedUploadId !== undefined,
    sent: undefined,
    hasChanged: false,
    status: "waiting",
    choice: upload.choice,
    comparison: "none",
    attempt: 0,
    retryAtMs: 0,
    problem: "",
    isOutOfRoom: false,
    parts: undefined,
    inFlight: new Map(),
    storedBytes: 0,
  };
}

/** What the caller must do next. Each effect must be answered with exactly one input, unless it was stopped. */
export type UploadEffect =
  | {
      readonly kind: "makeFolder";
      readonly batchId: number;
      readonly path: string;
      readonly parentId: number;
      readonly name: string;
    }
  | { readonly kind: "putWhole"; readonly item: UploadItem; readonly parentId: number }
  | { readonly kind: "compare"; readonly item: UploadItem; readonly parentId: number }
  | { readonly kind: "look"; readonly item: UploadItem }
  | { readonly kind: "start"; readonly item: UploadItem; readonly parentId: number }
  | {
      readonly kind: "putPart";
      readonly item: UploadItem;
      readonly part: number;
      readonly offsetBytes: number;
      readonly lengthBytes: number;
    }
  | { readonly kind: "commit"; readonly item: UploadItem }
  /** Aborts the item's requests; they need no answer. */
  | { readonly kind: "stop"; readonly item: UploadItem }
  /** Deletes an unfinished upload on the server. */
  | { readonly kind: "abort"; readonly uploadId: string };

export interface UploadFailure {
  /**
   * `lost`: the upload does not exist on the server any more. `changed`: the stored parts differ from the file.
   * `tooLarge`: a proxy refuses requests of this size.
   */
  readonly kind: "retryable" | "nameTaken" | "lost" | "changed" | "tooLarge" | "outOfRoom" | "fatal";
  readonly message: string;
}

/** Bytes confirmed or in transit, limited to the file size. */
export function sentBytes(item: UploadItem): number {
  let bytes = item.storedBytes;
  for (const flying of item.inFlight.values()) bytes += flying;
  return Math.min(bytes, item.sizeBytes);
}

/** Neither the queue nor the user will change the item any more. */
export function isFinished({ status }: UploadItem): boolean {
  return status === "done" || status === "identical" || status === "skipped" || status === "cancelled";
}

/** The dropped folder that an item is in; empty for a file that was dropped by itself. */
export function topFolderOf({ folderPath }: UploadItem): string {
  const slash = folderPath.indexOf("/");
  return slash < 0 ? folderPath : folderPath.slice(0, slash);
}
