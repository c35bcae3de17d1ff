import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { newPerson } from "../../../../gateway/src/testing/access-table/scene.ts";
import { startHttpGateway, type HttpGateway } from "../../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../../command.ts";
import { recordedContext, type RecordedContext } from "../../testing/recorded-context.ts";
import { adminBranding } from "../admin/branding.ts";
import { ls } from "../browse.ts";
import { shareRequest, shareRequestsDecline, shareRequestsGrant, shareRequestsLs, shareUrl } from "./share-requests.ts";

let cluster: HttpGateway;
let adaToken: string;
beforeAll(async () => {
  cluster = await startHttpGateway();
  adaToken = cluster.bearer.Authorization.slice("Bearer ".length);
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

async function run(token: string, command: Command, ...words: string[]): Promise<RecordedContext> {
  vi.stubEnv("HOLDFAST_TOKEN", token);
  const context = recordedContext();
  await command.run(words, context);
  return context;
}

test("access is requested with a link, and granted or declined; ls then shows who changed the file", async () => {
  const [bob, cy] = [await newPerson(cluster), await newPerson(cluster)];
  await cluster.put("a.txt", Buffer.from("x"));
  const [url = ""] = (await run(adaToken, shareUrl, "/a.txt")).lines;
  for (const { token } of [bob, cy]) await run(token, shareRequest, url, "--role", "editor", "--message", "Please");
  const request = { path: "/a.txt", role: "editor", message: "Please" };
  expect((await run(adaToken, shareRequestsLs)).documents).toMatchObject([{ requests: [request, request] }]);
  await run(adaToken, shareRequestsGrant, "/a.txt", bob.caller.email, "--role", "commenter");
  await run(adaToken, shareRequestsDecline, "/a.txt", cy.caller.email);
  await expect(run(adaToken, shareRequestsGrant, "/a.txt", cy.caller.email)).rejects.toMatchObject({
    kind: "notFound",
  });

  const listed = await run(bob.token, ls, "-l", "/Shared with me/a.txt");
  expect(listed.documents).toMatchObject([{ entries: [{ role: "commenter", changedBy: "ada@example.org" }] }]);
  expect(listed.lines.join()).toMatch(/^ *SIZE +MODIFIED +NAME/);
  expect((await run(adaToken, ls, "--changed-by", "/")).lines.join()).toMatch(
    /CHANGED +BY +NAME.*ada@example.org +a.txt/s,
  );
});

test("the organisation's name is set and removed", async () => {
  expect((await run(adaToken, adminBranding, "--name", "Studio")).lines).toEqual(["Name: Studio", "Logo: not set"]);
  expect((await run(adaToken, adminBranding, "--remove-name")).documents).toEqual([{ name: null, logoUrl: null }]);
});
