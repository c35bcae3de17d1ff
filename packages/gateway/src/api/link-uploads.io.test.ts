import { must } from "@holdfast/base";
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { expect, onTestFinished, test } from "vitest";
import { clientOf } from "../testing/connect-clients.ts";
import { startHttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";

test("a visitor can retry an upload that has used up the link's size limit", async () => {
  const edge = await startHttpGateway();
  onTestFinished(() => edge.stop());
  const token = edge.bearer.Authorization.slice("Bearer ".length);
  const drive = clientOf(edge, DriveService, token);
  const { entryId } = must((await drive.createFolder({ name: "Inbox" })).entry, "the folder was created");
  const rules = { entryId, isUploadOnly: true, uploadBytesMax: 1_500_000n };
  const { link } = await clientOf(edge, LinkService, token).createLink(rules);
  const visitor = visitorOf(must(link, "the link was created"));
  await visitor.begin();

  const upload = { method: "PUT", body: "x".repeat(1_100_000), headers: { "Idempotency-Key": "7".repeat(32) } };
  expect((await visitor.send("/api/v1/files?name=b", upload)).status).toBe(201);
  expect((await visitor.send("/api/v1/files?name=b", upload)).status).toBe(201);
  expect((await drive.listFolder({ folderId: entryId })).entries).toMatchObject([{ sizeBytes: 1_100_000n }]);
});
