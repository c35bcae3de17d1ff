import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

/** The cluster's part of an ETag. The simulated cluster's id consists of fives. */
const clusterPart = "-c555555555555";

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(() => edge.stop());

test("ETags identify the cluster, and another cluster's ETag does not match", async () => {
  const account = await SyncAccount.create(edge);
  const path = `${account.root}/file`;
  const etag = (await account.send("PUT", path, { body: "1" })).headers.get("ETag") ?? "";
  expect(etag).toMatch(new RegExp(`^"v\\d+${clusterPart}"$`));
  expect((await account.property("d:getetag"))["/file"]).toBe(etag);

  const overWebdav = (tag: string) => account.status("PUT", path, { body: "2", headers: { "If-Match": tag } });
  const overApi = (tag: string) =>
    account.status("PUT", "/api/v1/files?name=file", {
      body: "3",
      headers: { Authorization: `Bearer ${account.password}`, "If-Match": tag },
    });
  const [foreign, fromOldCluster] = [etag.replace("c5", "c6"), etag.replace(clusterPart, "")];
  expect([await overWebdav(foreign), await overWebdav(fromOldCluster), await overApi(foreign)]).toEqual([
    412, 412, 412,
  ]);
  expect(await overWebdav(etag)).toBe(204);
  expect(await overApi((await account.property("d:getetag"))["/file"] ?? "")).toBe(201);
});

test("a file that is restored below a renamed folder has the same new ETag in listings and downloads", async () => {
  const account = await SyncAccount.create(edge);
  await account.store("/A/sub/file", "1");
  const before = (await account.property("d:getetag"))["/A/sub/file"];
  const { entryId } = (await account.files.stat({ path: "/A/sub" })).entry;
  await account.files.move({ path: "/A" }, { name: "B" });
  await account.files.remove({ id: entryId });
  await account.api.restoreEntry({ entryId });

  const path = `${account.root}/B/sub/file`;
  const etag = (await account.property("d:getetag"))["/B/sub/file"] ?? "";
  expect(etag).not.toBe(before);
  expect((await account.send("HEAD", path)).headers.get("ETag")).toBe(etag);
  expect((await account.send("PUT", path, { body: "1", headers: { "If-Match": etag } })).headers.get("ETag")).toBe(
    etag,
  );
  const stored = await account.send("PUT", path, { body: "2", headers: { "If-Match": etag } });
  expect([stored.status, stored.headers.get("ETag")]).toEqual([
    204,
    (await account.property("d:getetag"))["/B/sub/file"],
  ]);
});
