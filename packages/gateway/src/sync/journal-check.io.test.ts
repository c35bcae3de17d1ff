import { HoldfastError } from "@holdfast/base";
import { FirstSyncState } from "@holdfast/proto/events/v1/accounts";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

const { BRIEF, OLD_JOURNAL } = FirstSyncState;

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => edge.stop());

/** Returns a desktop client that syncs "/top", and whose app password was created after a restore. */
async function clientAfterRestore(paths: readonly string[]) {
  const owner = await SyncAccount.create(edge);
  for (const path of paths) await owner.store(`/top/${path}`, "a");
  const account = await owner.withPassword({});
  const { masters } = edge.gateway;
  const execute = vi.spyOn(masters, "execute");
  const recorded = () =>
    execute.mock.calls.flatMap(([command]) => (command.case === "recordFirstSync" ? command.value.state : []));
  const getAppPassword = masters.queries.getAppPassword.bind(masters.queries);
  vi.spyOn(masters.queries, "getAppPassword").mockImplementation(async (...call) => {
    const response = await getAppPassword(...call);
    if (response.appPassword !== undefined) response.appPassword.needsJournalCheck = recorded().length === 0;
    return response;
  });
  const cookies = new Map<string, string>();
  const propfind = async (name: string, depth: string, properties: string) => {
    const headers = { "User-Agent": "mirall/3.7.3", Depth: depth, Cookie: [...cookies.values()].join("; ") };
    const body = `<propfind xmlns="DAV:" xmlns:oc="http://owncloud.org/ns"><prop>${properties}</prop></propfind>`;
    const response = await account.send("PROPFIND", `${account.root}/top/${name}`, { headers, body });
    for (const cookie of response.headers.getSetCookie())
      cookies.set(cookie.replace(/=.*/, ""), cookie.replace(/;.*/, ""));
    return { status: response.status, statusText: response.statusText, text: await response.text() };
  };
  /** Begins a sync run, and returns the names of the probes. */
  const beginRun = async () => {
    const { text } = await propfind("", "1", "<oc:data-fingerprint/>");
    return text.match(/(?<=\/top\/)[^/<]*Holdfast%20restore%20check[^/<]+/g) ?? [];
  };
  return { propfind, beginRun, recorded, execute, cookies };
}

test("a client with an empty journal passes the check, and is not checked again", async () => {
  const { propfind, beginRun, recorded } = await clientAfterRestore(["a/file"]);
  const [probe = ""] = await beginRun();
  await propfind("a", "0", "<resourcetype/><oc:size/>");
  await propfind("a", "1", "<getetag/>");
  await propfind("", "0", "<getetag/>");
  expect(recorded()).toEqual([]);
  expect((await propfind(probe, "1", "<getetag/>")).status).toBe(404);
  expect([recorded(), await beginRun()]).toEqual([[BRIEF], []]);
});

test("a client that knows one of the probed folders is stopped, even if another probe has already passed", async () => {
  const { propfind, beginRun, recorded } = await clientAfterRestore(["a/file", "b c/file"]);
  const [unknown = "", known = ""] = await beginRun();
  await propfind(unknown, "1", "<getetag/>");
  await propfind("b%20c", "0", "<getetag/>");
  const { status, statusText } = await propfind(known, "1", "<getetag/>");
  expect([status, statusText]).toEqual([400, expect.stringContaining("Sync is paused")]);
  expect(recorded()).toEqual([BRIEF, OLD_JOURNAL]);
});

test("a client that knows a probed folder under another name is stopped, so that it cannot rename that folder", async () => {
  const { propfind, beginRun, recorded } = await clientAfterRestore(["Work/file"]);
  const [probe = ""] = await beginRun();
  // A client asks for the ETag of the former name only if it has not already noticed that this name is missing.
  expect(decodeURIComponent(probe) < "!Archive").toBe(true);
  expect((await propfind("old/Archive", "0", "<getetag/>")).status).toBe(404);
  expect([(await propfind(probe, "1", "<getetag/>")).status, recorded()]).toEqual([400, [OLD_JOURNAL]]);
});

test("subfolders are probed too, because a journal lacks any folder in which something has failed to sync", async () => {
  const { propfind, beginRun, recorded } = await clientAfterRestore(["failing/healthy/file"]);
  const probes = await beginRun();
  expect(probes).toHaveLength(2);
  await propfind("failing/healthy", "0", "<getetag/>");
  expect([(await propfind(probes[1] ?? "", "1", "<getetag/>")).status, recorded()]).toEqual([400, [OLD_JOURNAL]]);
});

test("without cookies, the sync that has seen the probes is stopped, and the next sync gets none", async () => {
  const { propfind, beginRun, recorded, cookies } = await clientAfterRestore(["a/file"]);
  const [probe = ""] = await beginRun();
  cookies.clear();
  const { status, statusText } = await propfind(probe, "1", "<getetag/>");
  expect([status, statusText]).toEqual([400, expect.stringContaining("Sync again")]);
  expect([recorded(), await beginRun()]).toEqual([[BRIEF], []]);
});

test("a real folder that is named like a probe neither stops the sync nor ends the check", async () => {
  const [name = ""] = await (await clientAfterRestore(["a/file"])).beginRun();
  vi.restoreAllMocks();
  const { propfind, recorded } = await clientAfterRestore([`${decodeURIComponent(name)}/file`]);
  expect([(await propfind(name, "1", "<getetag/>")).status, recorded()]).toEqual([207, []]);
});

test("the sync is stopped if the result of the check cannot be stored", async () => {
  const { propfind, beginRun, execute } = await clientAfterRestore(["a/file"]);
  const [probe = ""] = await beginRun();
  execute.mockRejectedValue(new HoldfastError("unavailable", "There is no leader."));
  expect((await propfind(probe, "1", "<getetag/>")).status).toBe(400);
});

test("a client passes the check immediately if the synced folder has no subfolder", async () => {
  const { beginRun, recorded } = await clientAfterRestore(["file"]);
  expect([await beginRun(), recorded()]).toEqual([[], [BRIEF]]);
});
