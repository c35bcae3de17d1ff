import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { recordedContext, type RecordedContext } from "../testing/recorded-context.ts";
import { activity } from "./activity.ts";
import { ls, stat } from "./browse.ts";
import { mkdir, mv } from "./change.ts";
import { locksBreak, locksLs } from "./locks.ts";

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

async function run(command: Command, ...words: string[]): Promise<RecordedContext> {
  const context = recordedContext();
  await command.run(words, context);
  return context;
}

test("a lock is shown, refuses changes, and is broken", async () => {
  await run(mkdir, "/Plans");
  await cluster.gateway.files(cluster.caller, cluster.scope()).locks.lock({ path: "/Plans/a.odt" });
  const lock = { holder: "ada@example.org", isShared: false };
  expect((await run(locksLs)).documents).toMatchObject([{ locks: [{ path: "/Plans/a.odt", ...lock }], moreCount: 0 }]);
  expect((await run(stat, "/Plans/a.odt")).documents).toMatchObject([{ isLocked: true, locks: [lock] }]);
  expect((await run(ls, "-l", "/Plans")).lines.join()).toContain("a.odt (locked)");
  const refusal = { kind: "locked", message: expect.stringContaining('"a.odt" was locked by you') };
  await expect(run(mv, "/Plans", "/Other")).rejects.toMatchObject(refusal);
  expect(
    (await cluster.put("a.odt", Buffer.from("x"), { parent: await idOf("/Plans"), conflict: "replace" })).status,
  ).toBe(423);

  expect((await run(locksBreak, "/Plans/a.odt", "/Plans")).lines).toEqual([
    "Removed the lock that ada@example.org held on /Plans/a.odt.",
    "/Plans is not locked.",
  ]);
  expect((await run(locksLs)).lines).toEqual(["Nothing is locked."]);
  expect((await run(activity, "/Plans")).lines.join()).toContain("broke the lock that you held on “a.odt”");
  await run(mv, "/Plans", "/Other");
});

async function idOf(path: string): Promise<string> {
  return String((await cluster.gateway.files(cluster.caller, cluster.scope()).stat({ path })).entry.entryId);
}
