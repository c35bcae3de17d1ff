/** The workloads' requests in S3. All stores get exactly the same requests. */
import { crc32 } from "node:zlib";
import { waitFor } from "@holdfast/tests-harness";
import { Connection, expectSame, forEachItem, type Response } from "./connection.ts";
import { type Content, mebibyte, newContent, newName } from "./content.ts";
import { type Credentials, type S3Call, SigningClient } from "./signing-client.ts";
import { binaryContent, deepFolder, type FileApi, type StoredFile } from "./store.ts";

const partBytes = 16 * mebibyte;
/** The number of parts that are uploaded concurrently, as in rclone and mc. */
const partsAtOnce = 4;

/**
 * Creates the bucket and waits until every machine accepts uploads. Rejects if the store accepts a wrong signature or a
 * wrong checksum, because it would then do less work than the other stores.
 */
export async function openBucket(origins: readonly string[], credentials: Credentials): Promise<FileApi> {
  const client = new SigningClient(credentials);
  const api = apiOf(client);
  const send = async (sender: SigningClient, call: S3Call): Promise<string> => {
    using connection = await Connection.open(origins[0] ?? "");
    return await sender.send(connection, call).then(() => "accepted", String);
  };
  let outcome = "";
  const isBucketCreated = async (): Promise<boolean> => {
    outcome = await send(client, { method: "PUT", key: "", body: [] });
    return /accepted|BucketAlready/.test(outcome);
  };
  // SeaweedFS fails uploads while it creates a bucket's first volumes.
  const takesUploads = async (): Promise<boolean> => {
    outcome = await forEachItem(origins, 18, Array.from({ length: 18 }, newName), (connection, name) =>
      api.upload(connection, "", name, newContent(16_384)),
    ).then(() => "accepted", String);
    return outcome === "accepted";
  };
  for (const condition of [isBucketCreated, takesUploads])
    await waitFor("the first uploads", condition).catch((cause: unknown) => {
      throw new Error(`${origins[0]} does not accept uploads: ${outcome}`, { cause });
    });
  const stranger = new SigningClient({ ...credentials, secretAccessKey: "wrong" });
  const wrongSignature = await send(stranger, { method: "GET", key: "" });
  if (!wrongSignature.includes("HTTP 403")) throw new Error(`${origins[0]}, a wrong signature: ${wrongSignature}`);
  const wrongChecksum = await send(client, { ...uploadCall(newContent(16_384), 1), key: newName() });
  if (!/HTTP [45]/.test(wrongChecksum)) throw new Error(`${origins[0]}, a wrong checksum: ${wrongChecksum}`);
  return api;
}

function apiOf(client: SigningClient): FileApi {
  return {
    async upload(connection, folder, name, content) {
      const key = folder + name;
      expectEtag(await client.send(connection, { ...uploadCall(content), key }), content);
      return { path: key, id: key, content };
    },
    async download(connection, { id, content }) {
      expectEtag(await client.send(connection, { method: "GET", key: id, expectedBody: content.pieces }), content);
    },
    async lookUp(connection, { path, content }) {
      const response = await client.send(connection, { method: "HEAD", key: path });
      expectEtag(response, content);
      expectSame(response.sizeBytes, content.sizeBytes);
    },
    delete: (connection, { path }) => client.send(connection, { method: "DELETE", key: path }),
    list: (connection, files) => list(client, connection, files),
    uploadInParts: (connection, name, content) => uploadInParts(client, connection, name, content),
  };
}

/**
 * Frames a body as the AWS SDKs do by default over HTTPS: the data is not signed, and a trailer states its CRC-32. Any
 * `initialCrc` other than 0 makes the checksum wrong.
 */
function uploadCall({ pieces, sizeBytes }: Content, initialCrc = 0): Omit<S3Call, "key"> {
  const body: Uint8Array[] = [];
  const checksum = Buffer.alloc(4);
  let [crc, lineEnd] = [initialCrc, ""];
  for (const piece of pieces) {
    body.push(Buffer.from(`${lineEnd}${piece.length.toString(16)}\r\n`), piece);
    [crc, lineEnd] = [crc32(piece, crc), "\r\n"];
  }
  checksum.writeUInt32BE(crc);
  body.push(Buffer.from(`${lineEnd}0\r\nx-amz-checksum-crc32:${checksum.toString("base64")}\r\n\r\n`));
  return { method: "PUT", headers: `${binaryContent}Content-Encoding: aws-chunked\r\n`, body, decodedBytes: sizeBytes };
}

function expectEtag(response: Response, { etag }: Content): void {
  if (etag !== undefined) expectSame(response.etag, etag);
}

/** Lists with ListObjectsV2, in pages of 1,000 keys. */
async function list(client: SigningClient, connection: Connection, files: readonly StoredFile[]): Promise<void> {
  let count = 0;
  let token: string | undefined;
  do {
    const later = token === undefined ? {} : { "continuation-token": token };
    const query = { ...later, "list-type": "2", "max-keys": "1000", prefix: deepFolder };
    const { body } = await client.send(connection, { method: "GET", key: "", query, isBodyKept: true });
    const xml = body.toString("latin1");
    for (const [, key] of xml.matchAll(/<Key>([^<]*)/g)) expectSame(key, files[count++]?.path ?? "no more keys");
    token = xml.includes("<IsTruncated>true") ? /<NextContinuationToken>([^<]+)/.exec(xml)?.[1] : undefined;
  } while (token !== undefined);
  expectSame(count, files.length);
}

async function uploadInParts(
  client: SigningClient,
  connection: Connection,
  key: string,
  content: Content,
): Promise<StoredFile> {
  const post = async (query: Record<string, string>, xml: string): Promise<string> => {
    const body = [Buffer.from(xml)];
    return String((await client.send(connection, { method: "POST", key, query, body, isBodyKept: true })).body);
  };
  const uploadId = /<UploadId>([^<]+)/.exec(await post({ uploads: "" }, ""))?.[1] ?? "";
  const parts = [...Map.groupBy(content.pieces, (_, at) => Math.floor((at * mebibyte) / partBytes)).values()];
  const listed: string[] = [];
  await forEachItem([connection.origin], partsAtOnce, parts, async (own, body, position) => {
    const query = { partNumber: String(position + 1), uploadId };
    const { etag } = await client.send(own, { method: "PUT", key, query, body });
    listed[position] = `<Part><PartNumber>${position + 1}</PartNumber><ETag>${etag}</ETag></Part>`;
  });
  await post({ uploadId }, `<CompleteMultipartUpload>${listed.join("")}</CompleteMultipartUpload>`);
  return { path: key, id: key, content };
}
