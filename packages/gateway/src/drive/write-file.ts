import { create } from "@bufbuild/protobuf";
import { CommitFileSchema } from "@holdfast/proto/master/v1/master";
import { guardedConflict, storedFileOf, type IncomingFile, type StoredFile } from "./file-commit.ts";
import { peekBytes, requireSha256, sha256Of } from "./incoming-bytes.ts";
import { requireName } from "./name.ts";
import { placing } from "./placing.ts";
import type { Caller, CommandOptions, Masters, RequestScope } from "./ports.ts";
import { writeChunked, type WriteFileOptions } from "./write-chunked.ts";

/**
 * Stores a whole file. Idempotent by the scope's request id. After an error the file is not visible, except that after
 * `unavailable` or `deadline` it may be; a retry with the same request id is safe. Errors: notFound (parent),
 * nameTaken, invalidArgument, checksumMismatch, tooBusy, noSpace, cancelled, unavailable.
 */
export type WriteFile = (caller: Caller, file: IncomingFile, scope: RequestScope) => Promise<StoredFile>;

/** Implements `WriteFile`. */
export function createWriteFile(masters: Masters, options: WriteFileOptions): WriteFile {
  return async (caller, file, scope) => {
    requireName(file.name);
    const parentId = file.parentId === 0n ? caller.rootEntryId : file.parentId;
    const commit = create(CommitFileSchema, {
      parentId,
      name: file.name,
      userId: caller.userId,
      conflict: guardedConflict(file),
      ifVersionId: file.ifVersionId,
      clientChecksums: file.clientChecksums,
      modifiedAtMs: file.modifiedAtMs ?? 0n,
    });
    const { groups } = options.bytes;
    const store = async (whole: Uint8Array): Promise<StoredFile> => {
      const isInline = whole.length <= options.inlineBytesMax;
      if (isInline) commit.inlineContent = whole;
      commit.sizeBytes = BigInt(whole.length);
      commit.sha256 = sha256Of(whole);
      requireSha256(file.sha256, commit.sha256);
      const command = { case: "commitFile", value: commit } as const;
      const send = (sent: CommandOptions) => groups.execute(command, sent, isInline ? undefined : whole);
      return storedFileOf(commit, await placing(options.saveContent(caller, send, scope)));
    };
    const { lengthBytes = 0 } = file;
    const isPacked = lengthBytes > options.inlineBytesMax && (await groups.isSmall(lengthBytes));
    const release = isPacked ? await options.budget.acquire(lengthBytes, scope.signal) : undefined;
    try {
      const { whole, source } = await peekBytes(file.source, isPacked ? lengthBytes : options.inlineBytesMax);
      return await (whole === undefined
        ? writeChunked({ masters, options }, { caller, file, commit, source }, scope)
        : store(whole));
    } finally {
      release?.();
    }
  };
}
