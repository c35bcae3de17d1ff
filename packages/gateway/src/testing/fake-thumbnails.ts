import type { Thumbnails } from "@holdfast/previews";

/** Gives every file a thumbnail, which is its name. It reads no bytes, as if all thumbnails were cached. */
export const namesAsThumbnails: Thumbnails = {
  get: async ({ name }) => ({ kind: "made", bytes: Buffer.from(name) }),
  capabilities: async () => ({ text: true, ocr: false, contents: true, pages: true }),
  stop: async () => undefined,
};
