import { ignoringKinds, must } from "@holdfast/base";
import type { CommentService } from "@holdfast/proto/sharing/v1/comments";
import type { Handlers } from "../call.ts";

/** Handles comments, for accounts and for the visitors of links. The masters decide who may do what. */
export const commentHandlers: Handlers<typeof CommentService> = {
  listComments: { requires: "read", handle: ({ entryId }, { query }) => query("listComments", { entryId }) },
  addComment: {
    requires: "write",
    async handle(request, { execute, query }) {
      const { outcome } = await execute("addComment", request);
      const commentId = must(outcome?.commentId, "an added comment has an id");
      // The comment has been stored, so the request succeeds even if the caller has lost access since.
      const listed = await query("listComments", {
        entryId: request.entryId,
        threadId: request.threadId || commentId,
      }).catch(ignoringKinds("notFound", "denied"));
      return { commentId, thread: listed?.threads[0] };
    },
  },
  editComment: { requires: "write", handle: (request, { execute }) => execute("editComment", request) },
  deleteComment: { requires: "write", handle: (request, { execute }) => execute("deleteComment", request) },
  resolveThread: { requires: "write", handle: (request, { execute }) => execute("resolveThread", request) },
  listMentionablePeople: { requires: "write", handle: (request, { query }) => query("listMentionablePeople", request) },
  watchComments: { requires: "read", handle: ({ entryId }, { files }) => files.watchComments(entryId) },
};
