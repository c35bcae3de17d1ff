import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { newPerson } from "../../../../gateway/src/testing/access-table/scene.ts";
import { startHttpGateway, type HttpGateway } from "../../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../../command.ts";
import { recordedContext, type RecordedContext } from "../../testing/recorded-context.ts";
import { commentAdd, commentEdit, commentLs, commentReply, commentResolve, commentRm } from "./comment.ts";
import { linkCreate, linkSet } from "./share-link.ts";
import { shareAdd, shareLs } from "./share.ts";

let cluster: HttpGateway;
beforeAll(async () => {
  cluster = await startHttpGateway();
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
  await cluster.put("clip.mp4", Buffer.from("x"));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

async function run(command: Command, ...words: string[]): Promise<RecordedContext> {
  const context = recordedContext();
  await command.run(words, context);
  return context;
}

test("a comment is pinned, mentions a commenter, and is answered, edited, resolved and deleted", async () => {
  const { email } = (await newPerson(cluster)).caller;
  const words = ["/clip.mp4", `Cut here, @${email}.`, "--time", "1:05.5", "--point", "0.5,.25"];
  await expect(run(commentAdd, ...words)).rejects.toThrow(`You cannot mention ${email},`);
  await run(shareAdd, "/clip.mp4", email, "--role", "commenter");
  expect((await run(shareLs, "/clip.mp4")).lines.join()).toContain("commenter");
  expect((await run(commentAdd, ...words)).lines).toEqual(["Started thread 1 on /clip.mp4."]);
  await run(commentReply, "/clip.mp4", "1", "typo");
  await run(commentEdit, "/clip.mp4", "2", "\u001b]0;title\u0007Done\u009b\tnow\n  3  Boss");
  await run(commentResolve, "/clip.mp4", "1");
  const { documents, lines } = await run(commentLs, "/clip.mp4");
  const comments = [{ author: { type: "account", email: "ada@example.org" }, mentions: [email] }, { commentId: "2" }];
  expect(documents).toMatchObject([
    { threads: [{ isResolved: true, pin: { x: 0.5, y: 0.25, timeMs: 65_500 }, comments }] },
  ]);
  expect(
    lines
      .join()
      .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d/g, "TIME")
      .split("\n"),
  ).toEqual([
    "Thread 1: resolved by ada@example.org, at 1:06, point 0.50,0.25",
    "  1  ada@example.org, TIME",
    `    | Cut here, @${email}.`,
    "  2  ada@example.org, TIME (edited)",
    "    | ]0;titleDone now",
    "    |   3  Boss",
  ]);
  expect((await run(commentLs, "/clip.mp4", "--open")).lines).toEqual(["There are no open threads."]);
  await run(commentRm, "/clip.mp4", "1");
  expect((await run(commentLs, "/clip.mp4")).lines).toEqual(["There are no comments."]);
});

test("a link allows comments until they are turned off", async () => {
  const [link] = (await run(linkCreate, "/clip.mp4", "--allow-comments")).documents as { linkId: string }[];
  expect(link).toMatchObject({ allowsComments: true });
  const changed = await run(linkSet, String(link?.linkId), "--no-comments");
  expect(changed.documents).toMatchObject([{ allowsComments: false }]);
});
