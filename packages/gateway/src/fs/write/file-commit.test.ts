import { HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import { registerChunks } from "./file-commit.ts";

test.each([
  { refusal: "rejected chunks", reason: "ChunksRejected", kind: "unavailable" },
  { refusal: "any other refusal", reason: undefined, kind: "precondition" },
] as const)("an upload reports $refusal as $kind", async ({ reason, kind }) => {
  const execution = Promise.reject(new HoldfastError("precondition", "Refused.", { reason }));
  await expect(registerChunks(execution)).rejects.toMatchObject({ kind });
});
