/** Generates the random requests of the differential test. */
import { hash } from "node:crypto";
import type { SeededRandom } from "../../../../packages/runtime/src/sim/seeded-random.ts";

/**
 * A request to a bucket. `line` is a method and a target within the bucket, such as "GET /key?tagging", and the method
 * "FORM" stands for an upload from a form. `{bucket}` stands for the bucket's name, and `{7}` for the version id or
 * upload id that request number 7 received.
 */
export type Request = readonly [line: string, headers?: Readonly<Record<string, string>>, body?: string];

export const enableVersioning: Request = [
  "PUT ?versioning",
  {},
  "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
];

const keys = ["a", "B", "d-1", "d/a", "d/b c", "d/e/f", "d0", "p+q&r", "ä"];
const paths = keys.map((key) => `/${encodeURIComponent(key).replaceAll("%2F", "/")}`);
const folderPrefixes = ["d%2F", "d%2Fe%2F"];
const bodies = ["", "x", "0123456789", "long".repeat(20_000)];
const etagOf = (body: string) => `"${hash("md5", body)}"`;

/** Returns the body of CompleteMultipartUpload for parts with these numbers and this content. */
export function completionOf(numbers: readonly number[], body: string): string {
  const parts = numbers.map((number) => `<Part><PartNumber>${number}</PartNumber><ETag>${etagOf(body)}</ETag></Part>`);
  return `<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`;
}

/** What has happened in a bucket so far. */
export interface History {
  readonly requestCount: number;
  /** The target of every version and delete marker that has existed, such as "/a?versionId={7}". */
  readonly versions: readonly string[];
  /** Returns the ETag of a key or version, or undefined if it is missing. */
  readonly etagAt: (target: string) => Promise<string | undefined>;
  /** Returns whether a listing, such as "?versions&prefix=a", has any keys. */
  readonly hasKeys: (target: string) => Promise<boolean>;
}

/** Returns a DeleteObjects request for these percent-encoded paths. */
export function deletionOf(targets: readonly string[]): Request {
  const objects = targets.map(
    (path) => `<Object><Key>${decodeURIComponent(path.slice(1)).replace("&", "&amp;")}</Key></Object>`,
  );
  return ["POST ?delete", {}, `<Delete>${objects.join("")}</Delete>`];
}

/**
 * Returns the next request, or the requests of a multipart upload. It never deletes a missing key or copies a multipart
 * object, because the buckets would differ afterwards. While a folder has only deleted objects, it never lists current
 * objects with a delimiter, because MinIO's pages then have an additional item. `differences.ts` has an example of each.
 */
export async function nextRequests(random: SeededRandom, history: History): Promise<readonly Request[]> {
  for (;;) {
    const deleted = paths.filter(() => random.chance(0.2));
    if (deleted.length > 0 && random.chance(0.06) && (await Promise.all(deleted.map(history.etagAt))).every(Boolean))
      return [deletionOf(deleted)];
    const requests = randomRequests(random, history);
    const [line = "", { "x-amz-copy-source": source } = {}] = requests[0] ?? [];
    if (/^DELETE [^?]+$/.test(line) && (await history.etagAt(line.slice("DELETE ".length))) === undefined) continue;
    if (/^GET \?(?!versions).*delimiter/.test(line) && (await hasDeletedFolder(history))) continue;
    if (source === undefined || !(await history.etagAt(source.slice("{bucket}".length)))?.includes("-"))
      return requests;
  }
}

async function hasDeletedFolder({ hasKeys }: History): Promise<boolean> {
  for (const prefix of folderPrefixes)
    if (!(await hasKeys(`?prefix=${prefix}`)) && (await hasKeys(`?versions&prefix=${prefix}`))) return true;
  return false;
}

function randomRequests(random: SeededRandom, { requestCount, versions }: History): readonly Request[] {
  const [path, body] = [random.pick(paths), random.pick(bodies)];
  const version = versions.length > 0 && random.chance(0.4) ? random.pick(versions) : random.pick(paths);
  const tagging = `${version}${version.includes("?") ? "&" : "?"}tagging`;
  const oneOf = (...choices: Record<string, string>[]) => random.pick([{}, ...choices]);
  const described = {
    "content-type": random.pick(["text/plain", "image/png"]),
    ...oneOf({ "x-amz-meta-album-id": "7" }, { "x-amz-meta-note": "a <b>" }, { "cache-control": "no-store" }),
  };
  const tags = oneOf({ "x-amz-tagging": "kind=cat" }, { "x-amz-tagging": "a=1&b=2" });
  const range = `bytes=${random.pick(["0-0", "2-5", "5-", "-3", "0-8388607", "100000-"])}`;
  const reading = oneOf({ range }, { range }, { "if-match": etagOf(body) }, { "if-none-match": etagOf(body) });
  const writing = oneOf(
    { "if-none-match": "*" },
    { "content-md5": hash("md5", "x", "base64") },
    { "x-amz-storage-class": "X" },
  );
  const source = { "x-amz-copy-source": `{bucket}${version}` };
  if (random.chance(0.06))
    return multipartUpload(random, [`POST ${path}?uploads`, described], `${path}?uploadId={${requestCount}}`);
  if (random.chance(0.2)) return [listing(random)];
  return [
    random.pick<Request>([
      [`PUT ${path}`, { ...described, ...tags }, body],
      [`PUT ${path}`, { ...described, ...writing }, body],
      [`FORM ${path}`, described],
      [`PUT ${path}`, { ...source, ...oneOf({ "x-amz-copy-source-if-match": etagOf(body) }) }],
      [`PUT ${path}`, { ...source, ...described, "x-amz-metadata-directive": "REPLACE" }],
      [`GET ${version}`, reading],
      [`GET ${path}`, reading],
      [`HEAD ${version}`, reading],
      [`DELETE ${version}`],
      [`GET ${tagging}`],
      [`PUT ${tagging}`, {}, "<Tagging><TagSet><Tag><Key>seen</Key><Value>yes</Value></Tag></TagSet></Tagging>"],
      [`GET ${random.pick(["?tagging", "?policy", "?lifecycle", "?object-lock", "?max-keys=x", "-missing/a"])}`],
    ]),
  ];
}

function multipartUpload(random: SeededRandom, creation: Request, upload: string): readonly Request[] {
  const body = random.pick(bodies);
  return [
    creation,
    [`PUT ${upload}&partNumber=1`, {}, body],
    [`PUT ${upload}&partNumber=2`, {}, body],
    [`GET ${upload}`],
    random.chance(0.2)
      ? [`DELETE ${upload}`]
      : [`POST ${upload}`, {}, completionOf(random.pick([[1], [2], [1, 2], [2, 1], [3]]), body)],
    [`GET ${upload}`],
  ];
}

function listing(random: SeededRandom): Request {
  const after = random.pick(["a", "c", "d0"]);
  const [kind, marker] = random.pick([
    ["", `marker=${after}`],
    ["list-type=2", `start-after=${after}`],
    ["list-type=2&metadata=true", `start-after=${after}`],
    ["versions", "key-marker=c"],
    ["versions&metadata=true", "key-marker=c"],
  ]);
  const start = random.pick(["", marker, "prefix=d", "prefix=d%2F", "prefix=none"]);
  const parameters = [kind, start, random.pick(["", "delimiter=%2F"]), random.pick(["", "", "max-keys=2"])];
  return [`GET ?${parameters.filter((parameter) => parameter !== "").join("&")}`];
}
