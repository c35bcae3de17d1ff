/**
 * Performs the actions of the access table through WebDAV and the sync API. A caller with a session gets an app
 * password for this.
 */
import { isNominalToken } from "../../fs/locks.ts";
import { sendRequest, type RawAnswer } from "../abuse/raw-call.ts";
import { newName } from "./scene.ts";
import { thenPutBack, type Asker, type Attempt, type Way } from "./ways.ts";

const appPasswords = new WeakMap<Asker, string | undefined>();
const addresses = new WeakMap<Asker, Map<bigint, string>>();
const userIds = new WeakMap<Asker, string>();

/** Creates the caller's app password. Call it before trying any action, because it causes an event. */
export async function prepareForDav(asker: Asker): Promise<void> {
  const { body } = await asker.post("/holdfast.drive.v1.SecurityService/CreateAppPassword", { name: newName() });
  appPasswords.set(asker, (JSON.parse(body) as { password?: string }).password ?? asker.entrance.credential);
  addresses.set(asker, new Map());
}

/** Returns an entry's URL. A caller who cannot see the entry guesses that it is in "Shared with me". */
async function addressOf({ asker, entryId, name }: Attempt): Promise<string> {
  const known = addresses.get(asker)?.get(entryId);
  if (known !== undefined) return known;
  const { isServed, body } = await asker.call("GetEntry", { entryId });
  const { entry, ancestors = [] } = JSON.parse(body) as { entry: { name?: string }; ancestors?: { name?: string }[] };
  const names = isServed ? [...ancestors, entry].slice(1).map((one) => one.name ?? "") : ["Shared with me", name];
  const address = ["/dav", ...names.map(encodeURIComponent)].join("/");
  addresses.get(asker)?.set(entryId, address);
  return address;
}

async function send({ asker }: Attempt, path: string, parts: Parameters<typeof sendRequest>[2]): Promise<RawAnswer> {
  const to = { origin: asker.entrance.origin, credential: appPasswords.get(asker), ip: "10.0.0.1" };
  const answer = await sendRequest(to, path, parts);
  asker.told.push(answer.text);
  return answer;
}

const at =
  (
    method: string,
    parts: (address: string) => { below?: string; body?: string; headers?: Record<string, string> } = () => ({}),
  ): Way["ask"] =>
  async (attempt) => {
    const address = await addressOf(attempt);
    const { below = "", ...rest } = parts(address);
    return send(attempt, address + below, { method, ...rest });
  };

/** Locks and unlocks an entry. A read-only caller gets a lock that is not stored. */
async function lockAndUnlock(attempt: Attempt): Promise<RawAnswer> {
  const body = '<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>';
  const answer = await at("LOCK", () => ({ body }))(attempt);
  const token = /<d:locktoken><d:href>([^<]*)/.exec(answer.body)?.[1];
  if (token === undefined || isNominalToken(token)) return { ...answer, isServed: false };
  return at("UNLOCK", () => ({ headers: { "Lock-Token": token } }))(attempt);
}

const [folders, files, alive] = [["folder"], ["file"], ["folder", "file"]] as const;
const patch = () => ({ body: `<propertyupdate xmlns="DAV:"><set><prop><${newName()}/></prop></set></propertyupdate>` });
const beside = (address: string) => ({ headers: { Destination: address.replace(/[^/]*$/, newName()) } });

const way = (letter: string, name: string, kinds: Way["kinds"], ask: Way["ask"]): Way => ({
  letter,
  name: `WebDAV ${name}`,
  kinds,
  ask,
  needsAccount: true,
});

/** The actions through WebDAV. None of them deletes anything permanently. */
export const davWays: readonly Way[] = [
  way("r", "PROPFIND", alive, at("PROPFIND")),
  way("r", "GET", files, at("GET")),
  way(
    "r",
    "GET of a zip",
    folders,
    at("GET", () => ({ headers: { Accept: "application/zip" } })),
  ),
  way(
    "c",
    "COPY",
    files,
    at("COPY", () => ({ headers: { Destination: `/dav/${newName()}` } })),
  ),
  way(
    "a",
    "MKCOL",
    folders,
    at("MKCOL", () => ({ below: `/${newName()}` })),
  ),
  way(
    "a",
    "PUT into",
    folders,
    at("PUT", () => ({ below: `/${newName()}`, body: "new" })),
  ),
  way(
    "e",
    "PUT",
    files,
    at("PUT", () => ({ body: newName() })),
  ),
  way("e", "PROPPATCH", files, at("PROPPATCH", patch)),
  way("e", "LOCK", files, lockAndUnlock),
  way("m", "MOVE", alive, thenPutBack(at("MOVE", beside))),
  way("m", "DELETE", alive, thenPutBack(at("DELETE"))),
];

const syncRoot = "/remote.php/dav";

/** Returns the URL of one of the caller's collections, such as "uploads". */
async function collectionOf(attempt: Attempt, kind: string): Promise<string> {
  const { asker } = attempt;
  if (!userIds.has(asker)) {
    const { body } = await send(attempt, "/ocs/v2.php/cloud/user", {});
    userIds.set(asker, /<id>(u\d+)</.exec(body)?.[1] ?? "nobody");
  }
  return `${syncRoot}/${kind}/${userIds.get(asker)}`;
}

async function findById(attempt: Attempt): Promise<RawAnswer> {
  const scope = `<from><scope><href>${await collectionOf(attempt, "files")}</href></scope></from>`;
  const fileId = '<prop><fileid xmlns="http://owncloud.org/ns"/></prop>';
  const where = `<where><eq>${fileId}<literal>${attempt.entryId}</literal></eq></where>`;
  const body = `<searchrequest xmlns="DAV:"><basicsearch><select>${fileId}</select>${scope}${where}</basicsearch></searchrequest>`;
  const answer = await send(attempt, syncRoot, { method: "SEARCH", body });
  return { ...answer, isServed: answer.isServed && answer.body.includes("<d:response>") };
}

async function listVersions(attempt: Attempt): Promise<RawAnswer> {
  const address = `${await collectionOf(attempt, "versions")}/versions/${attempt.entryId}`;
  return send(attempt, address, { method: "PROPFIND" });
}

/**
 * Restores an entry, and then deletes it again as the same caller, because collaborators see only their own deletions
 * in the trash.
 */
async function restore(attempt: Attempt): Promise<RawAnswer> {
  const [trash, { name, entryId }] = [await collectionOf(attempt, "trashbin"), attempt];
  const headers = { Destination: `${trash}/restore/file` };
  const answer = await send(attempt, `${trash}/trash/${name}.d${entryId}`, { method: "MOVE", headers });
  if (answer.isServed) await attempt.asker.call("TrashEntry", { entryId });
  return answer;
}

async function makeLink(attempt: Attempt): Promise<RawAnswer> {
  const path = (await addressOf(attempt)).slice("/dav".length);
  return send(attempt, `/ocs/v2.php/apps/files_sharing/api/v1/shares?shareType=3&path=${path}`, { method: "POST" });
}

const preview: Way["ask"] = (attempt) => send(attempt, `/index.php/core/preview?fileId=${attempt.entryId}`, {});

/** The actions that the sync API offers in addition to WebDAV. */
export const syncWays: readonly Way[] = (
  [
    ["r", "preview", [...files, "trashed"], preview],
    ["v", "search by id", files, findById],
    ["v", "versions", [...files, "trashed"], listVersions],
    ["m", "restore", ["trashed"], restore],
    ["l", "link", files, makeLink],
  ] as const
).map(([letter, name, kinds, ask]) => ({ letter, name: `sync ${name}`, kinds, ask, needsAccount: true }));
