import type { Thumbnails } from "@holdfast/previews";

/** Returns each file's name as its thumbnail. It reads no content, as if all thumbnails were cached. */
export const namesAsThumbnails: Thumbnails = {
  get: async ({ name }) => ({ kind: "made", bytes: Buffer.from(name) }),
  capabilities: async () => ({ text: true, ocr: false, contents: true, pages: true, postScript: true }),
  hasOcr: async () => false,
  stop: async () => undefined,
};
