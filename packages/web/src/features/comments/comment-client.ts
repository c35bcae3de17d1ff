import { createClient } from "@connectrpc/connect";
import { CommentService } from "@holdfast/proto/sharing/v1/comments";
import { queryClient } from "../../lib/query.ts";
import { translated, transport } from "../../lib/rpc.ts";

export const commentClient = translated(createClient(CommentService, transport));

/** Reloads the comments of a file after the user has changed them, and resolves when they have arrived. */
export function reloadComments(entryId: number): Promise<void> {
  return queryClient.invalidateQueries({ queryKey: ["comments", entryId] });
}
