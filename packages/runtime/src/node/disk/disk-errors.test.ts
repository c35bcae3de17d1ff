import { expect, it } from "vitest";
import { toDiskError } from "./disk-errors.ts";

function failure(message: string, code: string, cause?: Error): Error {
  return Object.assign(new Error(message, { cause }), { code });
}

it("recognises a full disk by the error code", () => {
  expect(toDiskError("write /a", failure("write", "ENOSPC"))).toMatchObject({ kind: "noSpace" });
});

it("recognises a full disk by LevelDB's message, in any nested cause", () => {
  const words = new Error("IO error: /data/lock/MANIFEST-000004: No space left on device");
  const error = toDiskError("open the store /data/lock", failure("not open", "LEVEL_DATABASE_NOT_OPEN", words));
  expect(error.kind).toBe("noSpace");
  expect(error.message).toBe(
    "cannot open the store /data/lock: the disk is full; free some space (IO error: /data/lock/MANIFEST-000004: No space left on device)",
  );
});

it("treats unknown errors as a failed disk", () => {
  const words = new Error("IO error: /data/000005.ldb: Input/output error");
  expect(toDiskError("open", failure("not open", "LEVEL_DATABASE_NOT_OPEN", words)).kind).toBe("diskFailed");
  expect(toDiskError("open", "what is this").kind).toBe("diskFailed");
});

// The words are those of LevelDB 1.20; "No such device" was seen on mergerfs with cache.files=off.
it.each([
  ["Corruption: checksum mismatch", "dataLoss"],
  ["IO error: /data/000012.ldb: Too many open files", "tooBusy"],
  ["IO error: /data/MANIFEST-000004: No such file or directory", "dataLoss"],
  ["IO error: /data/000005.ldb: No such device", "invalidArgument"],
])("passes on LevelDB's own reason: %s", (words, kind) => {
  const error = toDiskError("open", failure("not open", "LEVEL_DATABASE_NOT_OPEN", new Error(words)));
  expect(error.kind).toBe(kind);
  expect(error.message).toContain(words);
});
