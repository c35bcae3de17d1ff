import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Scene } from "../testing/access-table/scene.ts";
import { Asker } from "../testing/access-table/ways.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(async () => edge.stop());

test("accounts see who last changed a shared file, in listings and live, but link visitors do not", async () => {
  const scene = await Scene.create(edge);
  const { entryId, parentId, name } = scene.place("file");
  const { email, userId } = scene.collaborator.caller;
  await scene.share(userId, Role.EDITOR);
  const { index } = await scene.api().listFolder({ folderId: parentId });
  const upload = { method: "PUT", body: "new" };
  await new Asker(scene.session()).send(`/api/v1/files?parent=${parentId}&name=${name}&conflict=replace`, upload);
  const uploader = new Asker(await scene.link("subfolder", { isUploadOnly: true }));
  await uploader.send(`/api/v1/files?parent=${parentId}&name=sent`, upload);

  const { entries } = await scene.api().listFolder({ folderId: parentId });
  expect(entries.map(({ changedBy }) => changedBy)).toMatchObject([{ email }, { email: "", isVisitor: true }]);
  expect((await scene.api().getEntry({ entryId })).entry?.changedBy?.email).toBe(email);
  for await (const message of scene.watch(scene.session(scene.bystander), index)) {
    if (!message.includes(name)) continue;
    expect(message).toContain(email);
    break;
  }

  const visitor = new Asker(await scene.link("folder"));
  await visitor.call("ListFolder", { folderId: parentId });
  await visitor.call("GetEntry", { entryId });
  await new Asker(await scene.link("file")).post("/visit", {}).then(({ text }) => visitor.told.push(text));
  for (const answer of visitor.told) expect(answer).toContain(name);
  expect(visitor.told.join()).not.toMatch(/changedBy|@example/);
});
