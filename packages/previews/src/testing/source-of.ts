import { createHash } from "node:crypto";
import { accountClient } from "@holdfast/base";
import type { ThumbnailSource } from "../thumbnails.ts";

/** Wraps bytes as a file that counts how much of it was read. */
export function sourceOf(name: string, bytes: Uint8Array): ThumbnailSource & { readonly readBytes: () => number } {
  let readBytes = 0;
  return {
    name,
    sizeBytes: bytes.length,
    owner: "1",
    client: accountClient(1),
    origin: { ownerId: 1, entryId: 1, versionId: 1 },
    contentKey: createHash("sha256").update(bytes).digest("hex"),
    async *read({ offsetBytes, lengthBytes }) {
      readBytes += lengthBytes;
      yield bytes.subarray(offsetBytes, offsetBytes + lengthBytes);
    },
    readBytes: () => readBytes,
  };
}
