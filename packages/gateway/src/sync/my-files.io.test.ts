import { Role } from "@holdfast/proto/model/v1/model";
import { TeamAdminService } from "@holdfast/proto/sharing/v1/teams";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

const myFiles = "/remote.php/dav/files/my-files";
let edge: HttpGateway;
let ann: SyncAccount;

beforeAll(async () => {
  edge = await startHttpGateway();
  ann = await SyncAccount.create(edge);
  const admin = clientOf(edge, TeamAdminService, (await edge.signIn()).token);
  await admin.createTeamFolder({ name: "Studio", managerName: ann.caller.email });
  await ann.store("/Team folders/Studio/logo", "a");
  await ann.store("/own/note", "a");
  const bob = await SyncAccount.create(edge);
  await bob.store("/shared/plan", "a");
  await bob.share("/shared", ann, Role.EDITOR);
});
afterAll(() => edge.stop());

async function namesAt(account: SyncAccount, root: string): Promise<readonly string[]> {
  const listing = await (await account.send("PROPFIND", root, { headers: { Depth: "1" } })).text();
  return Array.from(listing.matchAll(/href>[^<]*\/([^/<]+)\/?</g), ([, name = ""]) => decodeURIComponent(name)).slice(
    1,
  );
}

test("my-files has neither team folders nor shares, and the account's own URL still has both", async () => {
  expect(await namesAt(ann, myFiles)).toEqual(["own"]);
  expect((await namesAt(ann, ann.root)).toSorted()).toEqual(["Shared with me", "Team folders", "own"]);
  for (const path of ["Team folders/Studio/logo", "Shared with me/shared/plan"])
    expect([await ann.status("DELETE", `${myFiles}/${path}`), await ann.status("GET", `${ann.root}/${path}`)]).toEqual([
      404, 200,
    ]);
});

test("my-files takes uploads in chunks", async () => {
  const [upload, headers] = ["/remote.php/dav/uploads/my-files/one", { Destination: `${myFiles}/own/large` }];
  await ann.status("MKCOL", upload, { headers });
  await ann.status("PUT", `${upload}/1`, { headers, body: "content" });
  expect(await ann.status("MOVE", `${upload}/.file`, { headers })).toBe(201);
  expect(await (await ann.send("GET", `${ann.root}/own/large`)).text()).toBe("content");
});

test("my-files does not widen an app password that is limited to a folder", async () => {
  const { entryId } = (await ann.files.stat({ path: "/own" })).entry;
  expect(await namesAt(await ann.withPassword({ folderId: entryId }), myFiles)).toContain("note");
});
