import { HoldfastError } from "@holdfast/base";
import { FirstSyncState } from "@holdfast/proto/events/v1/accounts";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

const { BRIEF, UNFINISHED, SUCCEEDED, FAILED } = FirstSyncState;
const desktop = { "User-Agent": "Mozilla/5.0 (Linux) mirall/3.7.3", Depth: "1" };

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(() => edge.stop());

/** Sends the requests, such as "PUT /file", as a desktop client. Returns the outcomes that the gateway has reported. */
async function outcomesOf(requests: readonly string[]): Promise<FirstSyncState[]> {
  const account = await SyncAccount.create(edge);
  await account.store("/folder/file", "a");
  using execute = vi.spyOn(edge.gateway.masters, "execute");
  for (const [method = "", path = ""] of requests.map((request) => request.split(" ")))
    await account.status(method, account.root + path, { headers: desktop });
  await expect.poll(() => edge.requests.size).toBe(0);
  return execute.mock.calls.flatMap(([command]) => (command.case === "recordFirstSync" ? command.value.state : []));
}

test.each([
  ["a run with nothing to do", ["PROPFIND /", "PROPFIND /", "PROPFIND /"], [BRIEF, SUCCEEDED]],
  ["runs that still transfer files", ["PROPFIND /", "PUT /a", "PROPFIND /", "PUT /b", "PROPFIND /"], [BRIEF]],
  ["runs that list a folder again", ["PROPFIND /", "PROPFIND /folder", "PROPFIND /", "PROPFIND /folder"], [BRIEF]],
  ["a long first run", Array.from({ length: 51 }, (_, number) => `MKCOL /${number}`), [BRIEF, UNFINISHED]],
  [
    "a refused upload that later runs skip",
    ["PROPFIND /", "PUT /missing/a", "PROPFIND /", "PROPFIND /"],
    [BRIEF, FAILED],
  ],
])("the outcome of the first sync is reported correctly after %s", async (_what, requests, outcomes) => {
  expect(await outcomesOf(requests)).toEqual(outcomes);
});

test.each([
  ["the name is taken", 412, "/folder/file"],
  ["the folder is locked", 423, "/locked/file"],
])("a first sync has failed if an upload is refused because %s", async (_why, status, path) => {
  const account = await SyncAccount.create(edge);
  await account.store("/folder/file", "a");
  await account.store("/locked/other", "a");
  const body = '<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>';
  await account.status("LOCK", `${account.root}/locked`, { body });
  using execute = vi.spyOn(edge.gateway.masters, "execute");
  expect(await account.status("PUT", account.root + path, { headers: desktop, body: "b" })).toBe(status);
  await expect.poll(() => edge.requests.size).toBe(0);
  expect(execute.mock.calls.map(([command]) => command)).toContainEqual({
    case: "recordFirstSync",
    value: expect.objectContaining({ state: FAILED }),
  });
});

test("a paused app password is refused for desktop clients only, with the reason in the status line", async () => {
  const account = await SyncAccount.create(edge);
  const { sessions } = edge.gateway;
  const caller = await sessions.authenticate(account.password, edge.scope());
  const desktopSync = { isFirstSyncRecorded: false, isPaused: true, needsJournalCheck: false };
  using _paused = vi.spyOn(sessions, "authorise").mockResolvedValue({ ...caller, desktopSync });
  const { status, statusText } = await account.send("PROPFIND", account.root, { headers: desktop });
  expect([status, statusText]).toEqual([403, expect.stringContaining("Sync is paused")]);
  expect(await account.status("PROPFIND", account.root)).toBe(207);
});

test("a report that the masters refuse is not repeated for every request", async () => {
  const account = await SyncAccount.create(edge);
  const { masters } = edge.gateway;
  const execute = masters.execute.bind(masters);
  let reportCount = 0;
  using _refusing = vi.spyOn(masters, "execute").mockImplementation(async (command, options) => {
    if (command.case !== "recordFirstSync") return execute(command, options);
    reportCount++;
    throw new HoldfastError("tooBusy", "The leader is busy.");
  });
  for (const name of ["a", "b", "c"]) await account.status("MKCOL", `${account.root}/${name}`, { headers: desktop });
  await expect.poll(() => edge.requests.size).toBe(0);
  expect(reportCount).toBe(1);
});
