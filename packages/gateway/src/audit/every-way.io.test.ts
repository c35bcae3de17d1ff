import { globSync, readFileSync } from "node:fs";
import { must } from "@holdfast/base";
import { createRecordingLogger } from "@holdfast/observability";
import { SessionService } from "@holdfast/proto/drive/v1/drive";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { afterAll, beforeAll, expect, test } from "vitest";
import { servedMethods } from "../api/connect-routes.ts";
import { apiRoutes } from "../api/routes/mount.ts";
import { requestsNaming } from "../testing/abuse/requests-naming.ts";
import { connectAssistant } from "../testing/assistant.ts";
import { readAuditLog } from "../testing/audit-log.ts";
import { apiOf } from "../testing/calls.ts";
import { clientOf } from "../testing/connect-clients.ts";
import { basic, DavClient } from "../testing/dav-client.ts";
import { namesAsThumbnails } from "../testing/fake-thumbnails.ts";
import { ada, startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";
import { openDocument, startOfficeServer, wopiSender, type FakeOfficeServer } from "../testing/office-server.ts";
import { connectS3, S3Client } from "../testing/s3-client.ts";

const secret = "the-secret-of-this-file.";
const logger = createRecordingLogger();
let edge: HttpGateway;
let office: FakeOfficeServer;
let folderId: string;

const api = () => apiOf(edge.gateway, edge.caller, edge.scope());
const files = () => edge.gateway.files(edge.caller, edge.scope());
const sessionToken = () => edge.bearer.Authorization.replace("Bearer ", "");

beforeAll(async () => {
  office = await startOfficeServer();
  edge = await startHttpGateway({
    logger,
    gateway: { office: office.config },
    http: { trustedProxies: ["127.0.0.1"] },
    thumbnails: { ...namesAsThumbnails, get: async () => ({ kind: "made", bytes: Buffer.from(secret) }) },
  });
  await api().createFolder({ name: "Audit" });
  folderId = String((await api().createFolder({ name: "work" })).entry?.entryId);
});

afterAll(async () => {
  office.stop();
  await edge.stop();
});

async function store(name: string): Promise<string> {
  const response = await edge.put(name, Buffer.from(secret), { parent: folderId });
  return ((await response.json()) as { entryId: string }).entryId;
}

let lastSeq = 0;

/** Returns the lines of some work. A last read shows when the gateway has reported everything before it. */
async function linesOf(work: () => Promise<void>) {
  const name = `last-${lastSeq}`;
  const lastId = await store(name);
  await api().setAuditLog({ path: "/Audit" });
  await work();
  await edge.get(lastId);
  await api().setAuditLog({ path: "" });
  const read = () => readAuditLog(files(), "/Audit", edge.scope());
  await expect.poll(read, { timeout: 10_000 }).toContainEqual(expect.objectContaining({ path: `/work/${name}` }));
  const lines = (await read()).filter(({ seq }) => seq > lastSeq);
  lastSeq += lines.length;
  return lines.filter(({ path }) => path !== `/work/${name}`);
}

test("every route and method that returns a file's content records it", async () => {
  const returning: string[] = [];
  const send = async (name: string, path: string, init: RequestInit = {}) => {
    const headers = { ...edge.bearer, "Content-Type": "application/json" };
    const text = await (await fetch(edge.origin + path, { ...init, headers })).text();
    if (text.includes(secret) || text.includes(btoa(secret))) returning.push(name);
  };
  const lines = await linesOf(async () => {
    for (const { name, pattern } of apiRoutes.filter(({ methods }) => methods.includes("GET"))) {
      const path = pattern.source.slice(1, -1).replaceAll("([^/]+)", await store(name));
      const query = `path=/work/${name}&size=large&segment=0&segments=0-${secret.length - 1}`;
      await send(name, `${path.replaceAll("\\/", "/")}?${query}`, { redirect: "manual" });
    }
    for (const { method, path, requires } of servedMethods) {
      if (requires !== "read" || method.methodKind !== "unary") continue;
      const named = [/^entry_ids?$/, [await store(method.name)]] as const;
      for (const request of requestsNaming(method.input, [named, [/^path$/, [`/work/${method.name}`]]], []))
        await send(method.name, path, { method: "POST", body: JSON.stringify({ ...request, atMs: undefined }) });
    }
  });
  expect(returning).toEqual(expect.arrayContaining(["GetContent", "GetRanges", "GetText", "GetVideo", "GetFiles"]));
  const recorded = lines.filter(({ action }) => action === "file.read" || action === "file.preview");
  expect(recorded.map(({ path }) => path)).toEqual(expect.arrayContaining(returning.map((name) => `/work/${name}`)));
});

test("only the reviewed modules read content without recording it", () => {
  const cwd = new URL("..", import.meta.url).pathname;
  const bypass = /readUnrecorded\(|readForWorker\(|thumbnailSourceOf\(|boundedRead\(|bytes\.read|"getFileLayout"/;
  const modules = globSync("**/*.ts", { cwd }).filter((file) => !/\.test\.|^testing\//.test(file));
  // Before you add a module, make sure that it calls `OpenFile.record`, or that no caller learns the content.
  expect(modules.filter((file) => bypass.test(readFileSync(cwd + file, "utf8"))).sort()).toEqual([
    "audit/write-lines.ts",
    "early-thumbnails.ts",
    "extraction/destination.ts",
    "extraction/photo-dates.ts",
    "fs/archive/fill-checksums.ts",
    "fs/file-hasher.ts",
    "fs/read-file.ts",
    "fs/uploads/named-upload.ts",
    "fs/uploads/verify-upload.ts",
    "fs/write/save-content.ts",
    "http/answer-thumbnail.ts",
    "mcp/file-text.ts",
    "offsite/work/cluster-chunks.ts",
    "s3/operations/put-object.ts",
    "search/text-reader.ts",
    "sync/photo-size.ts",
    "sync/recalculate-hash.ts",
  ]);
});

test("each protocol records a read once, and a HEAD, a 304, a hash or a small thumbnail not at all", async () => {
  const names = ["dav", "nextcloud", "s3", "copied", "link", "saved", "zip", "office.txt", "unread"];
  const ids = new Map<string, bigint>();
  for (const name of names) ids.set(name, BigInt(await store(name)));
  const idOf = (name: string) => must(ids.get(name), "the file exists");
  const dav = await DavClient.create(edge, edge.caller, { name: "Laptop" });
  const s3 = await connectS3(edge, await edge.serveS3(), { name: "Key" });
  const links = clientOf(edge, LinkService, sessionToken());
  const link = must((await links.createLink({ entryId: idOf("link") })).link, "the link exists");
  const assistant = await connectAssistant(edge, { caller: edge.caller, token: sessionToken() });
  await assistant.use("write", { path: "note", text: secret });
  const lines = await linesOf(async () => {
    await assistant.use("read", { path: "note" });
    for (const range of ["bytes=0-1", "bytes=2-3"]) await dav.send("GET", "/dav/work/dav", { Range: range });
    await dav.send("GET", "/remote.php/webdav/work/nextcloud", { "X-Forwarded-For": "192.0.2.7" });
    await s3.send("GET", "/work/s3");
    await s3.send("PUT", "/work/copy", { headers: { "x-amz-copy-source": "/work/copied" } });
    await visitorOf(link, { ip: "192.0.2.8" }).status();
    const { archiveId } = await edge.gateway.archives.make(
      edge.caller,
      { entryIds: [idOf("zip")], name: "" },
      edge.scope(),
    );
    await (await fetch(`${edge.origin}/api/v1/archives/${archiveId}`, { headers: edge.bearer })).bytes();
    await wopiSender([edge.origin])(await openDocument(edge, sessionToken(), idOf("office.txt")), "GetFile");
    const { headers } = await dav.send("HEAD", "/dav/work/unread");
    expect(await dav.status("GET", "/dav/work/unread", { "If-None-Match": String(headers.etag) })).toBe(304);
    expect(await dav.status("PATCH", "/remote.php/webdav/work/unread", { "X-Recalculate-Hash": "md5" })).toBe(204);
    await fetch(`${edge.origin}/api/v1/files/${idOf("unread")}/thumbnail`, { headers: edge.bearer });
  });
  const rows = lines
    .filter(({ action }) => action.startsWith("file."))
    .map(({ action, path, protocol, device, user, address }) => [action, path, protocol, device ?? user, address]);
  expect(rows.map((row) => row.filter(Boolean).join(" ")).sort()).toEqual([
    "file.copied /work/copied Key",
    `file.read /${assistant.name}/note mcp ${assistant.name}`,
    "file.read /work/dav webdav Laptop",
    "file.read /work/link link 192.0.2.8",
    "file.read /work/nextcloud nextcloud Laptop 192.0.2.7",
    `file.read /work/office.txt wopi ${ada.email}`,
    "file.read /work/s3 s3 Key",
    `file.read /work/zip api ${ada.email}`,
  ]);
});

test("every rejected secret is logged with its address, and names only an account that exists", async () => {
  const headers = { "X-Forwarded-For": "192.0.2.9" };
  const [dav, s3] = [
    await DavClient.create(edge, edge.caller),
    await connectS3(edge, await edge.serveS3(), { name: "b" }),
  ];
  const entryId = BigInt(await store("protected"));
  const { link } = await clientOf(edge, LinkService, sessionToken()).createLink({
    entryId,
    password: "a rare password",
  });
  const wrong = dav.password.replace(/^./, (first) => (first === "a" ? "b" : "a"));
  const sessions = clientOf(edge, SessionService, undefined);
  const attempts = [
    () => sessions.signIn({ email: ada.email, password: "wrong" }, { headers }),
    () => sessions.signIn({ email: "my@password", password: "wrong" }, { headers }),
    () => dav.send("GET", "/dav/", { ...headers, Authorization: basic(ada.email, wrong) }),
    () => dav.send("GET", "/remote.php/webdav/", { ...headers, Authorization: basic("my@password", "guess") }),
    () => visitorOf(must(link, "the link exists"), { ip: "192.0.2.9" }).begin({ password: "wrong" }),
    () => new S3Client(s3.origin, { ...s3.key, secretAccessKey: "x" }).send("GET", "/", { unsignedHeaders: headers }),
    () =>
      fetch(new URL(new S3Client(s3.origin, { ...s3.key, secretAccessKey: "x" }).presign("GET", "/"), s3.origin), {
        headers,
      }),
  ];
  const logged = () => logger.records.filter(({ event }) => event === "gateway.sign_in_failed");
  await fetch(`${edge.origin}/dav/`);
  for (const [position, attempt] of attempts.entries()) {
    await Promise.allSettled([attempt()]);
    await expect.poll(logged).toHaveLength(position + 1);
  }
  const address = "192.0.2.9";
  expect(logged().map(({ fields }) => fields)).toEqual([
    { address, protocol: "api", credential: "password", user: ada.email },
    { address, protocol: "api", credential: "password" },
    { address, protocol: "webdav", credential: "app_password", user: ada.email },
    { address, protocol: "nextcloud", credential: "app_password" },
    { address, protocol: "link", credential: "link_password" },
    { address, protocol: "s3", credential: "s3_signature", user: ada.email },
    { address, protocol: "s3", credential: "s3_presigned", user: ada.email },
  ]);
  // Nothing was queued while the log was off, so this is the address's first line.
  const lines = await linesOf(async () => {
    await Promise.allSettled([attempts[0]?.(), attempts[0]?.()]);
  });
  expect(lines.filter(({ action }) => action === "sign_in.failed")).toMatchObject([{ address, user: ada.email }]);
});
