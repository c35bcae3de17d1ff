import { must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommitFile, ExecuteResponse } from "@holdfast/proto/master/v1/master";
import { placing } from "./placing.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";

/** A whole file from a client. */
export interface IncomingFile {
  /** 0 = the caller's root. */
  readonly parentId: bigint;
  readonly name: string;
  readonly conflict: ConflictPolicy;
  readonly source: AsyncIterable<Uint8Array>;
  /** Length stated by the client, if any. */
  readonly lengthBytes?: number | undefined;
  /** If given, it is verified before the file becomes visible. */
  readonly sha256?: Uint8Array | undefined;
  /** Modification time on the client, if known. */
  readonly modifiedAtMs?: bigint | undefined;
  /** See `CommitFile`. */
  readonly ifVersionId?: bigint | undefined;
  readonly clientChecksums?: string | undefined;
}

export interface StoredFile {
  readonly entryId: bigint;
  readonly parentId: bigint;
  readonly versionId: bigint;
  /** The actual name, which can differ with the policy "keep both". */
  readonly name: string;
  readonly sizeBytes: number;
  readonly sha256: Uint8Array;
  /** Log index of the commit. */
  readonly index: bigint;
}

/** A master of an earlier release ignores the condition. With this policy it refuses instead of replacing the file. */
export function guardedConflict({
  conflict,
  ifVersionId,
}: Pick<IncomingFile, "conflict" | "ifVersionId">): ConflictPolicy {
  return ifVersionId === undefined ? conflict : ConflictPolicy.FAIL;
}

/** Makes a written file visible. */
export async function commitFile(
  { masters, saveContent }: { readonly masters: Masters; readonly saveContent: SaveContent },
  { caller, commit }: { readonly caller: Caller; readonly commit: CommitFile },
  scope: RequestScope,
): Promise<StoredFile> {
  const done = await placing(
    saveContent(caller, (options) => masters.execute({ case: "commitFile", value: commit }, options), scope),
  );
  return storedFileOf(commit, done);
}

/** Builds the result from a commit and its outcome. The masters give an earlier outcome only to the same file. */
export function storedFileOf(commit: CommitFile, done: ExecuteResponse): StoredFile {
  const outcome = must(done.outcome, "a committed file has an outcome");
  return {
    entryId: outcome.entryId,
    parentId: commit.parentId,
    versionId: outcome.versionId,
    name: outcome.name === "" ? commit.name : outcome.name,
    sizeBytes: Number(commit.sizeBytes),
    sha256: commit.sha256,
    index: done.index,
  };
}
