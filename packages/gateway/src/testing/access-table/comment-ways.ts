/** The requests about comments in the access table. */
import { ignoringKinds } from "@holdfast/base";
import { Requester } from "../../fs/requester.ts";
import type { RawAnswer } from "../abuse/raw-call.ts";
import { newName } from "./scene.ts";
import type { Attempt, Way } from "./ways.ts";

/**
 * Adds a comment as the owner, unless the file does not exist or is in the trash. The event has another actor, so that
 * the test does not attribute it to the caller.
 */
async function ownersComment({ scene: { edge, owner }, entryId }: Attempt) {
  const text = `remark${newName()}`;
  const added = await new Requester(edge.masters, { ...owner.caller, actor: "test" }, edge.scope())
    .execute("addComment", { entryId, text })
    .catch(ignoringKinds("notFound"));
  return { text, commentId: added?.outcome?.commentId ?? 999_996n };
}

function call({ asker, entryId }: Attempt, method: string, fields: object = {}): Promise<RawAnswer> {
  return asker.call(method, { entryId, ...fields }, "comment");
}

/** Returns a request that changes a comment which the caller has just tried to add. */
function withOwnComment(method: string, fields: object = {}): Way["ask"] {
  return async (attempt) => {
    const added = await call(attempt, "AddComment", { text: "a question" });
    const commentId = /"commentId":"(\d+)"/.exec(added.body)?.[1] ?? "999996";
    return call(attempt, method, { commentId, threadId: commentId, ...fields });
  };
}

const way = (letter: string, name: string, ask: Way["ask"]): Way => ({ letter, name, kinds: ["file", "trashed"], ask });

/** These requests run before the destructive requests of `ways`. */
export const commentWays: readonly Way[] = [
  way("n", "read comments", async (attempt) => {
    const { text } = await ownersComment(attempt);
    const answer = await call(attempt, "ListComments");
    return { ...answer, isServed: answer.text.includes(text) };
  }),
  way("n", "count comments", async ({ asker, entryId }) => {
    const answer = await asker.call("GetEntry", { entryId });
    return { ...answer, isServed: answer.body.includes("openThreadCount") };
  }),
  way("k", "reply", withOwnComment("AddComment", { text: "an answer" })),
  way("k", "edit a comment", withOwnComment("EditComment", { text: "another question" })),
  way("k", "resolve a thread", withOwnComment("ResolveThread", { isResolved: true })),
  way("k", "delete a comment", withOwnComment("DeleteComment")),
  { ...way("k", "people to mention", (attempt) => call(attempt, "ListMentionablePeople")), needsAccount: true },
  way("d", "delete the owner's comment", async (attempt) =>
    call(attempt, "DeleteComment", await ownersComment(attempt)),
  ),
];
