/** Serves GET, HEAD and PUT, which read and write the content of files. */
import { HoldfastError, isHoldfastError, phrase } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { exactly } from "../fs/limits/incoming-bytes.ts";
import type { OpenFile } from "../fs/read-file.ts";
import type { WriteRules } from "../fs/refs.ts";
import type { FileBody } from "../fs/write/file-commit.ts";
import { sendArchive } from "../http/answer-archive.ts";
import { answerContent } from "../http/answer-content.ts";
import { bodyWhileSignedIn, contentLengthOf, header, type Exchange } from "../http/exchange.ts";
import { anyVersionId, versionEtag } from "../http/headers/conditional.ts";
import { contentTypeOf } from "../http/headers/content-type.ts";
import { httpDateOf } from "../http/headers/date-text.ts";
import { checkConditions, entryAt, isLater, rulesAsSeen } from "./conditions.ts";
import type { DavRequest, Place } from "./dialect.ts";
import { conditionFailed, DavError } from "./errors.ts";
import { folderFormatOf } from "./folder-format.ts";
import { etagOf, isFolder } from "./properties.ts";
import { explainMissingFolder } from "./tree.ts";

/** Files up to this size get their SHA-256 during the upload, so that sync apps do not have to wait for it. */
const hashedUploadBytesMax = 4 * 1024 * 1024;

const folderText = "This is a folder. Open this URL in a WebDAV client.\n";

/**
 * Serves GET and HEAD. A request for a folder also gets status 200, because several applications request a folder
 * before they save a file in it.
 */
export async function get(request: DavRequest, place: Place): Promise<void> {
  const { exchange, files, dialect } = request;
  const { response } = exchange;
  if (header(exchange.request, "if") !== undefined) await checkConditions(request, place);
  let file: OpenFile;
  try {
    file = await files.open({ path: place.path });
  } catch (thrown) {
    if (!isHoldfastError(thrown, "invalidArgument", "denied", "notFound")) throw thrown;
    const entry = await entryAt(request, place);
    if (entry === undefined || !isFolder(entry)) throw thrown;
    return getFolder(request, entry);
  }
  const { entry } = file;
  const etag = versionEtag(file.entry, file.versionId);
  setDownloadHeaders(exchange, file);
  dialect.setHeaders?.(request, { entryId: entry.entryId, etag, entry });
  requireUnmodifiedSince(exchange, file);
  if (isCachedByDate(exchange, file)) return void response.writeHead(304, { ETag: etag }).end();
  await answerContent(exchange, file, etag);
}

/** Sends a folder as a zip if the client asks for one, as Nextcloud does. */
async function getFolder(request: DavRequest, entry: Entry): Promise<void> {
  const { exchange, archives, caller } = request;
  exchange.response.setHeader("Vary", "Accept");
  switch (folderFormatOf(header(exchange.request, "accept"))) {
    case "zip":
      return sendArchive(exchange, () => archives.current(caller, entry.entryId, exchange.scope));
    case "notAcceptable":
      throw new DavError(406, 'A folder can be downloaded only as a zip file. Send "Accept: application/zip".');
    case "notice":
      return sendFolderNotice(request, entry);
  }
}

function sendFolderNotice(request: DavRequest, entry: Entry): void {
  const { response } = request.exchange;
  request.dialect.setHeaders?.(request, { entryId: entry.entryId, etag: etagOf(entry), entry });
  response.writeHead(200, {
    "Content-Type": "text/plain; charset=utf-8",
    "Content-Length": folderText.length,
    "Cache-Control": "no-store",
    "Last-Modified": httpDateOf(entry.modifiedAtMs),
    ETag: etagOf(entry),
  });
  response.end(folderText);
}

/** Sets the headers that describe a file's content, apart from its ETag and length. */
export function setDownloadHeaders({ response }: Exchange, { entry, modifiedAtMs }: OpenFile): void {
  response.setHeader("Content-Type", contentTypeOf(entry.name));
  // The file is served from the web app's origin, so prevent browsers from running any scripts in it.
  response.setHeader("Content-Disposition", "attachment");
  response.setHeader("Content-Security-Policy", "sandbox; default-src 'none'");
  response.setHeader("Last-Modified", httpDateOf(modifiedAtMs));
}

/** Checks `If-Unmodified-Since`. HTTP ignores this header if `If-Match` is present. Errors: versionConflict. */
function requireUnmodifiedSince({ request }: Exchange, { modifiedAtMs }: OpenFile): void {
  if (header(request, "if-match") !== undefined) return;
  if (isLater(modifiedAtMs, header(request, "if-unmodified-since"))) throw conditionFailed();
}

/**
 * Whether `If-Modified-Since` shows that the client's copy is current. HTTP ignores this header if the request has an
 * ETag condition.
 */
function isCachedByDate({ request }: Exchange, { entry, modifiedAtMs }: OpenFile): boolean {
  if (header(request, "if-match") !== undefined) return false;
  const since = header(request, "if-modified-since");
  if (since === undefined || header(request, "if-none-match") !== undefined || Number.isNaN(Date.parse(since)))
    return false;
  // Also compare the upload time, because a client can upload new content with an old modification time.
  return !isLater(modifiedAtMs, since) && !isLater(entry.arrivedAtMs, since);
}

/** Stores a whole file. Source: RFC 4918 section 9.7. */
export async function put(request: DavRequest, place: Place): Promise<void> {
  const { exchange, files, dialect, isSaving } = request;
  const { target } = place;
  if (target === undefined || exchange.sentPath.endsWith("/")) throw notAFile();
  const asked = { body: uploadOf(exchange), rules: { ...(await writeRulesOf(request, place)), isSaving } };
  const { body, rules } = dialect.prepareWrite?.(request, asked) ?? asked;
  // A WebDAV client cannot choose the request id, and the response has no SHA-256.
  const skipsSha256 = (body.lengthBytes ?? Infinity) > hashedUploadBytesMax;
  const stored = await files.write(target, { ...body, skipsSha256 }, rules).catch(async (thrown: unknown) => {
    await drainIfFull(exchange, thrown);
    if (!isHoldfastError(thrown, "nameTaken")) throw explainMissingFolder(thrown);
    throw rules.onConflict === ConflictPolicy.REPLACE ? notAFile() : conditionFailed();
  });
  const etag = etagOf(stored);
  exchange.response.setHeader("ETag", etag);
  dialect.setHeaders?.(request, { entryId: stored.entryId, etag });
  exchange.response.statusCode = stored.isReplaced ? 204 : 201;
  exchange.response.end();
}

function notAFile(): DavError {
  return new DavError(405, phrase("This URL refers to a folder, not a file. Nothing was stored."));
}

/**
 * Converts the conditions of a PUT to write rules. The wildcard `*` becomes a rule that the masters check when the file
 * is committed. A specific ETag is first checked by the gateway, because the client may have received that ETag from
 * another cluster.
 */
async function writeRulesOf(request: DavRequest, place: Place): Promise<WriteRules> {
  const { if: ifHeader, "if-match": ifMatch, "if-none-match": ifNoneMatch } = request.exchange.request.headers;
  if (ifHeader === undefined && ifMatch === undefined && ifNoneMatch === "*")
    return { onConflict: ConflictPolicy.FAIL };
  if (ifHeader === undefined && ifNoneMatch === undefined && ifMatch === "*") return { ifVersionId: anyVersionId };
  return rulesAsSeen(await checkConditions(request, place), place);
}

/**
 * Returns the body of a PUT, whose length may be unknown. Throws `invalidArgument`, either immediately or while the
 * body is being read.
 */
export function uploadOf(exchange: Exchange): FileBody {
  const { request } = exchange;
  // Refuse partial uploads, as RFC 9110 section 14.5 requires. Otherwise, the partial content would replace the whole
  // file.
  if (header(request, "content-range") !== undefined)
    throw new DavError(
      400,
      "Partial uploads (Content-Range) are not supported. Nothing was stored. Send the whole file.",
    );
  const lengthBytes = contentLengthOf(request);
  // Finder sends this header instead of `Content-Length`. Check the length, because some proxies drop the body of a
  // request that has no `Content-Length`.
  const expected = header(request, "x-expected-entity-length") ?? "";
  if (!/^[0-9]{1,15}$/.test(expected)) return { lengthBytes, source: bodyWhileSignedIn(exchange) };
  const expectedBytes = Number(expected);
  const message = `The body does not have the ${expectedBytes} bytes of X-Expected-Entity-Length. Nothing was stored.`;
  const wrongLength = () => new HoldfastError("invalidArgument", message);
  return { lengthBytes: expectedBytes, source: exactly(bodyWhileSignedIn(exchange), expectedBytes, wrongLength) };
}

/**
 * Reads the rest of the request body after an out-of-space error, because most clients do not show a response that
 * arrives before they have finished sending.
 */
export async function drainIfFull({ request }: Exchange, thrown: unknown): Promise<void> {
  const isSending = request.readableDidRead || header(request, "expect") === undefined;
  if (!isHoldfastError(thrown, "quotaExceeded", "noSpace") || !isSending) return;
  for await (const piece of request.iterator({ destroyOnReturn: false })) void piece;
}
