import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { ada, startHttpGateway, type HttpGateway } from "../../../../gateway/src/testing/http-gateway.ts";
import { recordedContext } from "../../testing/recorded-context.ts";
import { appPasswordCreate, appPasswordLs, s3KeyCreate, s3KeyLs, s3KeyRevoke } from "./app-password.ts";

let cluster: HttpGateway;
beforeAll(async () => {
  cluster = await startHttpGateway();
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

test("creating an app password 11 minutes after sign-in requires the password again", async () => {
  const { masters, commands } = cluster;
  const { getSession } = masters.queries;
  const aged: typeof getSession = async (request) => {
    const answer = await getSession(request);
    if (answer.session !== undefined && !commands.includes("confirmSession"))
      answer.session.confirmedAgeMs = 11n * 60_000n;
    return answer;
  };
  masters.queries = { ...masters.queries, getSession: aged };
  const context = recordedContext();
  await expect(appPasswordCreate.run(["Backup"], context)).rejects.toMatchObject({
    kind: "passwordNeeded",
    message: expect.stringContaining("Run `holdfast login` again"),
  });
  await cluster.gateway.sessions.confirm(cluster.caller, ada.password, cluster.scope());
  await appPasswordCreate.run(["Backup"], context);
  expect(context.lines).toEqual([expect.stringMatching(/^hf(-[a-z2-7]{4}){8}$/)]);
});

test("the permission to delete permanently is given by a flag, and shown in the list", async () => {
  const context = recordedContext();
  await appPasswordCreate.run(["Cleaner", "--allow-permanent-delete"], context);
  await appPasswordLs.run([], context);
  expect(context.lines.at(-1)).toMatch(/Cleaner +all files, may delete permanently/);
});

test("an S3 key is created with restrictions, listed separately from app passwords, and revoked by its id", async () => {
  const context = recordedContext();
  await s3KeyCreate.run(["DuckDB", "--read-only"], context);
  const [accessKeyId = "", secretAccessKey] = context.lines.map((line) => line.split("=")[1]);
  const find = () => cluster.gateway.s3Keys.find(accessKeyId, undefined, cluster.scope());
  expect(await find()).toMatchObject({ secretAccessKey, caller: { access: { isReadOnly: true } } });
  await s3KeyLs.run([], context);
  expect(context.lines.at(-1)).toMatch(
    new RegExp(`^NAME.*\nDuckDB +${accessKeyId} +all files, read only +never +never$`),
  );
  await appPasswordLs.run([], context);
  expect(context.lines.at(-1)).not.toContain("DuckDB");
  await s3KeyRevoke.run([accessKeyId], context);
  expect(await find()).toBeUndefined();
});
