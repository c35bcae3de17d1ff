/** Every way in which a file can get to a path, for the tests of the rules that all of them must follow. */
import { hash } from "node:crypto";
import { ignoringKinds, must } from "@holdfast/base";
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { ObjectImportService } from "@holdfast/proto/imports/v1/objects";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { expect } from "vitest";
import { zipOf } from "../../../previews/src/testing/documents.ts";
import { once } from "../fs/limits/incoming-bytes.ts";
import { newName, type Person } from "./access-table/scene.ts";
import { connectAssistant } from "./assistant.ts";
import { clientOf } from "./connect-clients.ts";
import { DavClient } from "./dav-client.ts";
import type { HttpGateway } from "./http-gateway.ts";
import { visitorOf } from "./link-visitor.ts";
import { openDocument, wopiSender } from "./office-server.ts";
import { connectS3 } from "./s3-client.ts";
import { SyncAccount } from "./sync-account.ts";

/** Gives a person a new top-level folder, which is also a bucket and an assistant's folder. Paths start there. */
export async function newDesk(edge: HttpGateway, person: Person, s3Origin: string) {
  const desk = await connectAssistant(edge, person);
  const dav = await DavClient.create(edge, person.caller);
  return {
    ...desk,
    edge,
    token: person.token,
    dav,
    sync: new SyncAccount(edge, person.caller, dav.password),
    s3: await connectS3({ ...edge, caller: person.caller }, s3Origin),
    drive: clientOf(edge, DriveService, person.token),
    /** Returns a date that separates the changes so far from later ones. */
    async mark() {
      // Simulated time advances in steps, and changes with the same date as the mark would count as later ones.
      await edge.process.timers.sleep(2);
      return (await desk.files().mkdir({ parent: { id: 0n }, name: newName() })).createdAtMs;
    },
    async rewind(fromMs: bigint) {
      const { rewindId } = await desk.api().startRewind({ terms: { entryId: desk.folderId, fromMs } });
      const state = async () => (await desk.api().getRewind({ rewindId })).rewind?.state;
      await expect.poll(state).toBe(RewindState.DONE);
    },
  };
}

export type Desk = Awaited<ReturnType<typeof newDesk>>;

/** The file `/folder/name` of a desk. The folder may be missing. */
export interface Written {
  readonly folder: string;
  readonly name: string;
  readonly text: string;
}

export interface Way {
  /** The mounts of `mounts.ts` that it uses. */
  readonly mounts: readonly string[];
  /** Returns or throws the answer, which contains the reason for a refusal. */
  readonly write: (desk: Desk, file: Written) => Promise<unknown>;
  readonly remove?: (desk: Desk, path: string) => Promise<unknown>;
  /** Set if it never replaces a file. */
  readonly onlyAdds?: true;
  /** Set if it only replaces a file that exists. */
  readonly onlyReplaces?: true;
}

const replace = ConflictPolicy.REPLACE;
const pathOf = ({ folder, name }: Written) => `/${folder}/${name}`;
const sha256Of = (text: string) => hash("sha256", text, "buffer");

async function folderIdOf({ drive, folderId }: Desk, { folder }: Written): Promise<bigint> {
  const { entry } = await drive.createFolder({ parentId: folderId, name: folder, keepExisting: true });
  return must(entry, "the answer has the folder").entryId;
}

/** Stores a file outside the desk's folder, and returns its id and its folder's. */
async function storeElsewhere(desk: Desk, name: string, bytes: Uint8Array) {
  const { entryId: parentId } = await desk.files().mkdir({ parent: { id: 0n }, name: newName() });
  const stored = await desk.files().write({ parent: { id: parentId }, name }, { source: once(bytes) }, {});
  return { entryId: stored.entryId, parentId };
}

/** Brings the file's folder if the desk lacks it, and otherwise the file. */
function bringing(method: "copyEntry" | "moveEntry"): Way {
  return {
    mounts: ["Connect"],
    async write(desk, file) {
      const { entryId, parentId } = await storeElsewhere(desk, file.name, Buffer.from(file.text));
      const hasFolder = (await desk.paths()).includes(`/${file.folder}/`);
      const target = hasFolder
        ? { entryId, targetParentId: await desk.idOf(`/${file.folder}`), conflict: replace }
        : { entryId: parentId, targetParentId: desk.folderId, targetName: file.folder };
      return desk.drive[method](target);
    },
  };
}

/** Each way in which a file can get into a folder, by its name in the test's output. */
export const waysOfWriting: Readonly<Record<string, Way>> = {
  "the HTTP API": {
    mounts: ["Connect", "Routes"],
    async write(desk, file) {
      const headers = { Authorization: `Bearer ${desk.token}` };
      const options = { parent: String(await folderIdOf(desk, file)), conflict: "replace", headers };
      return (await desk.edge.put(file.name, Buffer.from(file.text), options)).text();
    },
    remove: async (desk, path) => desk.drive.trashEntry({ entryId: await desk.idOf(path) }),
  },
  "an upload in parts": {
    mounts: ["Connect", "Routes"],
    async write(desk, file) {
      const [uploadId, sizeBytes] = [hash("md5", newName()), BigInt(file.text.length)];
      const parentId = await folderIdOf(desk, file);
      await desk.drive.startUpload({ uploadId, parentId, name: file.name, sizeBytes, conflict: replace });
      const request = { method: "PUT", body: file.text, headers: { Authorization: `Bearer ${desk.token}` } };
      await (await fetch(`${desk.edge.origin}/api/v1/uploads/${uploadId}/parts/0`, request)).text();
      return desk.drive.commitUpload({ uploadId, sizeBytes });
    },
  },
  "a grouped upload": {
    mounts: ["Connect"],
    async write(desk, file) {
      await desk.drive.putFiles({ folders: [{ parentId: desk.folderId, name: file.folder, keepExisting: true }] });
      const place = { parentId: await desk.idOf(`/${file.folder}`), name: file.name, conflict: replace };
      const content = { content: Buffer.from(file.text), sha256: sha256Of(file.text) };
      return desk.drive.putFiles({ files: [{ ...place, ...content }] });
    },
  },
  WebDAV: {
    mounts: ["WebDav"],
    async write({ dav, name }, file) {
      await dav.send("MKCOL", `/dav/${name}/${file.folder}`);
      return dav.send("PUT", `/dav/${name}${pathOf(file)}`, {}, file.text);
    },
    remove: ({ dav, name }, path) => dav.send("DELETE", `/dav/${name}${path}`),
  },
  "the sync API": {
    mounts: ["Sync"],
    async write({ sync, name }, file) {
      const options = { body: file.text, headers: { "X-NC-WebDAV-Auto-Mkcol": "1" } };
      return (await sync.send("PUT", `${sync.root}/${name}${pathOf(file)}`, options)).text();
    },
    remove: ({ sync, name }, path) => sync.status("DELETE", `${sync.root}/${name}${path}`),
  },
  "the sync API's chunks": {
    mounts: ["Sync"],
    async write({ sync, name }, file) {
      const upload = `/remote.php/dav/uploads/${sync.id}/${newName()}`;
      for (const path of [`${sync.root}/${name}/${file.folder}`, upload]) await sync.status("MKCOL", path);
      await sync.status("PUT", `${upload}/1`, { body: file.text });
      const headers = { Destination: `${sync.root}/${name}${pathOf(file)}` };
      return (await sync.send("MOVE", `${upload}/.file`, { headers })).text();
    },
  },
  S3: {
    mounts: ["S3"],
    write: async ({ s3, name }, file) => (await s3.send("PUT", `/${name}${pathOf(file)}`, { body: file.text })).text,
    remove: ({ s3, name }, path) => s3.send("DELETE", `/${name}${path}`),
  },
  "S3's multipart upload": {
    mounts: ["S3"],
    async write({ s3, name }, file) {
      const started = await s3.send("POST", `/${name}${pathOf(file)}?uploads=`);
      if (started.status !== 200) return started.text;
      const target = `/${name}${pathOf(file)}?uploadId=${started.all("UploadId")[0]}`;
      const { headers } = await s3.send("PUT", `${target}&partNumber=1`, { body: file.text });
      const part = `<Part><PartNumber>1</PartNumber><ETag>${headers.etag}</ETag></Part>`;
      return (await s3.send("POST", target, { body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>` }))
        .text;
    },
  },
  MCP: {
    mounts: ["Mcp"],
    async write({ call }, file) {
      const { isError, structuredContent } = await call("read", { path: pathOf(file) });
      const version = isError === true ? undefined : structuredContent.version;
      return call("write", { path: pathOf(file), text: file.text, version });
    },
    remove: ({ call }, path) => call("trash", { path }),
  },
  WOPI: {
    mounts: ["Wopi"],
    onlyReplaces: true,
    async write({ edge, token, idOf }, file) {
      const [send, lock] = [wopiSender([edge.origin]), { "X-WOPI-Lock": "lock" }];
      const document = await openDocument(edge, token, await idOf(pathOf(file)));
      await send(document, "LOCK", lock);
      const answer = await send(document, "PUT", lock, file.text);
      await send(document, "UNLOCK", lock);
      return answer;
    },
  },
  "an upload link": {
    mounts: ["Link"],
    onlyAdds: true,
    async write(desk, file) {
      const hasFolder = (await desk.paths()).includes(`/${file.folder}/`);
      const entryId = hasFolder ? await desk.idOf(`/${file.folder}`) : desk.folderId;
      const { link } = await clientOf(desk.edge, LinkService, desk.token).createLink({ entryId, isUploadOnly: true });
      const visitor = visitorOf(must(link, "the link was created"));
      await visitor.begin();
      if (hasFolder) return (await visitor.put(file.name, file.text)).text;
      const { json, text } = await visitor.call("CreateFolder", { name: file.folder });
      const folder = json["entry"] as { readonly entryId: string } | undefined;
      return folder === undefined ? text : (await visitor.put(file.name, file.text, `&parent=${folder.entryId}`)).text;
    },
  },
  "an extraction": {
    mounts: ["Connect"],
    onlyAdds: true,
    async write(desk, file) {
      const { entryId } = await storeElsewhere(desk, "a.zip", zipOf({ [pathOf(file).slice(1)]: file.text }));
      const { extractionId } = await desk.api().startExtraction({ entryIds: [entryId], folderId: desk.folderId });
      const read = async () => (await desk.api().getExtraction({ extractionId })).extraction;
      await expect.poll(async () => (await read())?.endedAtMs).not.toBe(0n);
      return read();
    },
  },
  "an import": {
    mounts: ["Connect"],
    async write({ edge, token, name: bucket, files }, file) {
      const existing = await files()
        .stat({ path: `/${bucket}${pathOf(file)}` })
        .catch(ignoringKinds("notFound"));
      const terms = { originalAtMs: 5n, ifNewestId: existing?.entry.versionId ?? 0n };
      const origin = { originId: newName(), etag: hash("md5", file.text), terms };
      const version = { key: pathOf(file).slice(1), ...origin };
      const items = [{ version, content: Buffer.from(file.text), sha256: sha256Of(file.text) }];
      return clientOf(edge, ObjectImportService, token).importObjects({ bucket, items });
    },
  },
  "a copy": bringing("copyEntry"),
  "a move": { ...bringing("moveEntry"), onlyAdds: true },
};

/** The ways that bring back an item, which was deleted after `fromMs`. */
export const waysOfReturning: Readonly<
  Record<string, (desk: Desk, deleted: { readonly entryId: bigint; readonly fromMs: bigint }) => Promise<unknown>>
> = {
  "a restore": ({ drive }, { entryId }) => drive.restoreEntry({ entryId }),
  "a rewind": (desk, { fromMs }) => desk.rewind(fromMs),
};
