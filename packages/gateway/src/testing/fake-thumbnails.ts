import type { Thumbnails } from "@holdfast/thumbnails";

/** Gives every file a thumbnail, which is its name. It reads no bytes, as if all thumbnails were cached. */
export const namesAsThumbnails: Thumbnails = {
  get: async ({ name }) => ({ kind: "made", bytes: Buffer.from(name) }),
  stop: async () => undefined,
};
