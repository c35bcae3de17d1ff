import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { must } from "@holdfast/base";
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import { CommentService } from "@holdfast/proto/sharing/v1/comments";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Requester } from "../fs/requester.ts";
import { Scene, type Entrance } from "../testing/access-table/scene.ts";
import { clientOf, outcomeOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway({ http: { trustedProxies: ["127.0.0.1"] } });
});
afterAll(async () => edge.stop());

const commentsAs = (token: string | undefined) => clientOf(edge, CommentService, token);

test("the change feed reports comments and their count only to those who may see them", async () => {
  const scene = await Scene.create(edge);
  const { owner, collaborator, bystander } = scene;
  const [file, alone] = [scene.place("file"), scene.place("alone")];
  await scene.share(collaborator.caller.userId, Role.COMMENTER);
  const limited = await scene.appPassword(owner, { folderId: scene.place("folder").entryId });
  const { index } = await scene.files().stat({ path: "/" });
  for (const { entryId } of [file, alone]) await commentsAs(collaborator.token).addComment({ entryId, text: "a" });
  await scene.save(file);
  const watched = async ({ credential }: Entrance) => {
    const told: string[] = [];
    const stop = new AbortController();
    for await (const { changes } of clientOf(edge, DriveService, credential).watch({ fromIndex: index }, stop))
      for (const { change } of changes) {
        if (change.case === "comments") {
          expect(change.value).toMatchObject({ ownerId: 0n, parentId: 0n, sharedIds: [] });
          told.push(`${change.value.entryId}: ${change.value.openThreadCount}`);
        }
        if (change.case !== "entry" || change.value.entry?.entryId !== file.entryId) continue;
        stop.abort();
        return [...told, change.value.entry.openThreadCount];
      }
    return told;
  };
  const both = [`${file.entryId}: 1`, `${alone.entryId}: 1`, 1];
  const readers = [scene.session(owner), scene.session(collaborator), limited, scene.session(bystander)];
  expect(await Promise.all(readers.map(watched))).toEqual([both, both, [both[0], 1], [undefined]]);
});

test("a retried comment is stored once", async () => {
  const scene = await Scene.create(edge);
  const request = { requestId: "ab".repeat(16), entryId: scene.place("file").entryId, text: "a", pin: { page: 1 } };
  const comments = commentsAs(scene.owner.token);
  const first = await comments.addComment(request);
  expect(await comments.addComment(request)).toEqual(first);
  expect((await comments.listComments(request)).threads).toEqual([first.thread]);
});

test("a visitor comments under a name, is told of replies, and stops being told when comments are turned off", async () => {
  const scene = await Scene.create(edge);
  const { entryId } = scene.place("alone");
  const [links, owners] = [clientOf(edge, LinkService, scene.owner.token), commentsAs(scene.owner.token)];
  const link = must((await links.createLink({ entryId, allowsComments: true, visitorsMax: 5 })).link, "a link");
  const kim = visitorOf(link, { ip: "10.9.9.9" });
  const call = (visitor: typeof kim, method: string, fields: object) =>
    visitor.post(`/${CommentService.typeName}/${method}`, { entryId: String(entryId), ...fields });
  expect((await kim.begin()).json).toMatchObject({ allowsComments: true });
  expect((await call(kim, "AddComment", { text: "a" })).text).toContain("Enter your name");
  await kim.begin({ senderName: "Kim" });
  const { commentId } = (await call(kim, "AddComment", { text: "Bigger?" })).json;
  expect((await call(kim, "ListMentionablePeople", {})).status).toBe(404);

  // Somebody at the same IP address may resume Kim's download, but does not become the author of Kim's comments.
  const neighbour = visitorOf(link, { ip: "10.9.9.9" });
  await neighbour.status("/download", { Range: "bytes=1-" });
  await neighbour.begin({ senderName: "Kim" });
  expect((await call(neighbour, "DeleteComment", { commentId })).status).toBe(403);

  const transport = createConnectTransport({ baseUrl: link.address, httpVersion: "1.1" });
  const watch = createClient(CommentService, transport).watchComments({ entryId })[Symbol.asyncIterator]();
  expect((await watch.next()).value).toMatchObject({ isChanged: true });
  // A heartbeat can arrive at any time.
  const untilChanged = async () => {
    while (!must((await watch.next()).value as { isChanged: boolean } | undefined, "the watch is open").isChanged);
  };
  const threadId = BigInt(String(commentId));
  await owners.addComment({ entryId, text: "internal" });
  await owners.addComment({ entryId, threadId, text: "Yes" });
  await untilChanged();
  const { text } = await call(kim, "ListComments", {});
  expect([text.includes("Yes"), /internal|example\.org/.test(text)]).toEqual([true, false]);
  await links.updateLink({ linkId: link.linkId, allowsComments: false });
  await owners.resolveThread({ entryId, threadId, isResolved: true });
  await expect(untilChanged()).rejects.toThrow("does not allow comments");
});

test("an app password cannot reach the comments outside its folder with any method", async () => {
  const scene = await Scene.create(edge);
  const { entryId } = scene.place("beside");
  const { commentId } = await commentsAs(scene.owner.token).addComment({ entryId, text: "a" });
  const app = await scene.appPassword(scene.owner, { folderId: scene.place("folder").entryId });
  for (const { localName } of CommentService.methods) {
    const request = { entryId, commentId, threadId: commentId, text: "b", isResolved: true };
    expect(`${localName}: ${await outcomeOf(commentsAs(app.credential), localName, request)}`).toMatch(/: notFound$/);
  }
});

test("a guest can mention only the owner and the people who appear in the comments", async () => {
  const scene = await Scene.create(edge);
  const { owner, collaborator } = scene;
  const { entryId } = scene.place("file");
  await scene.share(collaborator.caller.userId, Role.EDITOR);
  const email = "client@example.com";
  await scene.api().setShares({ entryId, guestEmails: [email], role: Role.COMMENTER });
  const { people } = await commentsAs(owner.token).listMentionablePeople({ entryId, text: email });
  const guest = { ...collaborator.caller, userId: must(people[0], "the guest can be mentioned").id };
  const asGuest = () => new Requester(edge.masters, guest, edge.scope());
  const listed = async () => (await asGuest().query("listMentionablePeople", { entryId })).people.map(({ id }) => id);
  const mention = () =>
    asGuest().execute("addComment", { entryId, text: "a", mentionedUserIds: [collaborator.caller.userId] });
  expect(await listed()).toEqual([owner.caller.userId]);
  await expect(mention()).rejects.toThrow("You can mention only");
  await commentsAs(collaborator.token).addComment({ entryId, text: "Hello" });
  expect(await listed()).toEqual([owner.caller.userId, collaborator.caller.userId]);
  await mention();
});
