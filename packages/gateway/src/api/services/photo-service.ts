import type { PhotoService } from "@holdfast/proto/drive/v1/photos";
import { Timeline } from "../../search/timeline.ts";
import type { Handlers } from "../call.ts";

/** Handles the timelines of photos. */
export const photoHandlers: Handlers<typeof PhotoService> = {
  listPhotos: {
    requires: "read",
    handle: (request, { gateway, requester }) =>
      new Timeline(gateway.indexer, requester, request.folderId).page(request),
  },
  listPhotoYears: {
    requires: "read",
    handle: async ({ folderId, isUndated }, { gateway, requester }) => ({
      years: await new Timeline(gateway.indexer, requester, folderId).years(isUndated),
    }),
  },
};
