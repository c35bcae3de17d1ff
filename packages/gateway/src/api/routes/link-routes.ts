/** The routes that exist only for public links. See docs/reference/http-api.md. */
import { create, fromJsonString, toJson } from "@bufbuild/protobuf";
import {
  escapeHtml,
  formatBytes,
  HoldfastError,
  ignoreHoldfastError,
  ignoringKinds,
  isHoldfastError,
  labelledName,
  must,
  phrase,
  senderNameLengthMax,
  type Phrase,
} from "@holdfast/base";
import { translatePhrase, type Language } from "@holdfast/i18n";
import type { ResolveLinkResponse } from "@holdfast/proto/master/v1/links";
import { CollectionKind, LinkVisitorSchema } from "@holdfast/proto/model/v1/link";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { VisitRequestSchema, VisitResponseSchema, type VisitRequest } from "@holdfast/proto/sharing/v1/links";
import type { Visit, VisitorRequest } from "../../auth/link-visits.ts";
import type { Caller } from "../../fs/caller.ts";
import { entryAfter } from "../../fs/entry-after.ts";
import type { FileSystem } from "../../fs/file-system.ts";
import { derivedRequestId } from "../../fs/request-id.ts";
import { Requester } from "../../fs/requester.ts";
import type { Gateway } from "../../gateway.ts";
import { sendArchive } from "../../http/answer-archive.ts";
import { sendJson } from "../../http/error-response.ts";
import { header, readBodyText, type Exchange } from "../../http/exchange.ts";
import { credentialOf } from "../../http/headers/authorization.ts";
import { contentTypeOf } from "../../http/headers/content-type.ts";
import { languageOf } from "../../http/language.ts";
import type { StaticRoute } from "../../http/static-route.ts";
import { withEarlyTimes } from "../early-times.ts";
import { brandingOfPage } from "./branding-routes.ts";
import { getContent } from "./download-route.ts";
import { getThumbnail } from "./thumbnail-route.ts";

const visitBytesMax = 8192;
/** The highest number that is added to the name of a saved collection. */
const folderNumberMax = 1000;

/** Reads the visitor's cookie, password, IP address and user agent from a request. */
export function visitorRequestOf({ request, info }: Exchange, token: string): VisitorRequest {
  const authorization = header(request, "authorization") ?? "";
  const password = /^basic /i.test(authorization) ? (credentialOf(authorization) ?? "") : "";
  // Any range request may belong to an earlier download, even if the range starts at byte 0. Media players request the
  // start of a file and then the whole file, and download managers request ranges in any order.
  const intent = header(request, "range") === undefined ? undefined : "resume";
  return { token, cookie: info.visit, password, ip: info.ip, client: info.userAgent, intent };
}

/** Returns the visitor as a caller. Throws `unauthenticated` if the visitor has not entered the link's password. */
export function requireCaller({ caller }: Visit): Caller {
  if (caller === undefined)
    throw new HoldfastError("unauthenticated", phrase("This link is protected. Enter its password to continue."));
  return caller;
}

/** `POST /s/<token>/visit`: checks the password, sets the visitor's cookie, and describes the shared item. */
export async function postVisit(gateway: Gateway, exchange: Exchange, token: string): Promise<void> {
  const { response, info, scope } = exchange;
  const body = await readVisitRequest(exchange);
  const fromHeaders = visitorRequestOf(exchange, token);
  const given = { password: body.password || fromHeaders.password, senderName: validSenderName(body.senderName) };
  const visit = await gateway.linkVisits.open({ ...fromHeaders, ...given, intent: "begin" }, scope);
  const { link, caller } = visit;
  if (caller !== undefined) {
    await visit.record({ isTransfer: false });
    response.setHeader("Set-Cookie", info.visitCookie(await visit.cookie()));
  }
  const { isUploadOnly, entry, sharerName, expiresAtMs, needsPlace, placesLeft, uploadBytesLeft } = link;
  const facts = { isUploadOnly, entry, sharerName, expiresAtMs, needsPlace, placesLeft, uploadBytesLeft };
  const { allowsComments, allowsUploads, collectionKind } = link;
  const maySaveCopy =
    !isUploadOnly &&
    info.token !== undefined &&
    (await accountOf(gateway, exchange).catch(ignoreHoldfastError)) !== undefined;
  const answer =
    caller?.visitor === undefined
      ? { needsPassword: true }
      : { ...facts, allowsComments, allowsUploads, collectionKind, maySaveCopy, senderName: caller.visitor.senderName };
  const message = withEarlyTimes(VisitResponseSchema, create(VisitResponseSchema, answer));
  sendJson(response, 200, toJson(VisitResponseSchema, message) as Record<string, unknown>);
}

async function readVisitRequest(exchange: Exchange): Promise<VisitRequest> {
  const text = await readBodyText(exchange, visitBytesMax, phrase("The password or the name is too long."));
  try {
    return fromJsonString(VisitRequestSchema, text || "{}", { ignoreUnknownFields: true });
  } catch {
    // The parser's error is not attached, because its message could quote the password.
    throw new HoldfastError(
      "invalidArgument",
      'The request body must have the form {"password"?: "...", "senderName"?: "..."}.',
    );
  }
}

/**
 * Removes control characters and text direction characters from a visitor's name, because the link's owner sees the
 * name inside other text.
 */
function validSenderName(typed: string | undefined): string | undefined {
  if (typed === undefined) return undefined;
  const name = typed
    .toWellFormed()
    .normalize("NFC")
    .replaceAll(/[\p{Cc}\p{Bidi_Control}\s]+/gu, " ")
    .trim();
  if (Array.from(name).length <= senderNameLengthMax) return name;
  throw new HoldfastError(
    "invalidArgument",
    phrase("Your name can have at most {max} characters.", { max: senderNameLengthMax }),
  );
}

/** `GET|HEAD /s/<token>/download`: downloads the shared file, or the shared folder as a zip. */
export async function getDownload(gateway: Gateway, exchange: Exchange, opening: Promise<Visit>): Promise<void> {
  const { request, response, info, scope } = exchange;
  const caller = await opening.then(requireCaller).catch((thrown: unknown) => {
    if (isHoldfastError(thrown, "unauthenticated"))
      response.setHeader("WWW-Authenticate", 'Basic realm="Link password", charset="UTF-8"');
    throw thrown;
  });
  const visit = await opening;
  const { link } = visit;
  refuseUploadOnly(link);
  const { entryId, kind } = entryOf(link);
  const recordTransfer = async (): Promise<void> => {
    if (request.method === "HEAD") return;
    await visit.record({ isTransfer: true });
    if (link.hasVisitorLimit) response.setHeader("Set-Cookie", info.visitCookie(await visit.cookie()));
  };
  if (kind !== EntryKind.FOLDER) {
    await recordTransfer();
    return getContent(gateway, exchange, [String(entryId)]);
  }
  return sendArchive(exchange, async () => {
    const archive = await gateway.archives.current(caller, entryId, scope);
    await recordTransfer();
    return archive;
  });
}

function refuseUploadOnly({ isUploadOnly }: ResolveLinkResponse): void {
  if (isUploadOnly)
    throw new HoldfastError("denied", phrase("This link is for uploading files only. You cannot download from it."));
}

/**
 * `POST /s/<token>/save[/<id>]`: copies the shared item, or an item inside it, into the files of the account that the
 * visitor is signed in to. A collection becomes a folder. It responds when the copy is complete.
 */
export async function postSave(gateway: Gateway, exchange: Exchange, visit: Visit, id?: string): Promise<void> {
  const { response, info, scope } = exchange;
  const visitor = create(LinkVisitorSchema, must(requireCaller(visit).visitor, "the caller of a link is a visitor"));
  refuseUploadOnly(visit.link);
  const account = await accountOf(gateway, exchange);
  await visit.record({ isTransfer: true });
  if (visit.link.hasVisitorLimit) response.setHeader("Set-Cookie", info.visitCookie(await visit.cookie()));
  const files = gateway.files(account, scope);
  const copy = async (entryId: bigint, targetParentId?: bigint): Promise<Entry> => {
    const requestId = derivedRequestId(`${scope.requestId}:${entryId}`);
    const { execute } = new Requester(gateway.masters, account, { ...scope, requestId });
    const done = await execute("copyFromLink", {
      visitor,
      entryId,
      targetParentId,
      credentialSha256: account.tokenSha256,
    });
    const entry = entryAfter(done);
    await files.untilCopied({ entry, isReplaced: false, isCopying: done.outcome?.isCopying === true });
    return entry;
  };
  const top = entryOf(visit.link);
  const entryId = BigInt(id ?? top.entryId);
  const isCollection = entryId === top.entryId && visit.link.collectionKind !== CollectionKind.UNSPECIFIED;
  const saved = await (isCollection ? createFolder(files, top.name) : copy(entryId));
  if (isCollection)
    for await (const { entries } of gateway.files(requireCaller(visit), scope).list({ id: entryId }))
      for (const itemId of entries.map((item) => item.entryId)) await copy(itemId, saved.entryId);
  sendJson(response, 201, { entryId: String(saved.entryId), name: saved.name });
}

/** Creates a folder in the root folder. Its name gets a number if it is in use. */
async function createFolder(files: FileSystem, wanted: string): Promise<Entry> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? wanted : labelledName(wanted, number, { isFolder: true });
    const creating = files.next().mkdir({ parent: { path: "/" }, name });
    const folder = await (number < folderNumberMax ? creating.catch(ignoringKinds("nameTaken")) : creating);
    if (folder !== undefined) return folder;
  }
}

/** Returns the account that a visitor is signed in to, if it can store files. Errors: unauthenticated, denied. */
function accountOf({ sessions }: Gateway, { info: { token, ip }, scope }: Exchange): Promise<Caller> {
  return sessions.authorise({ token, ip, permission: "writeAll" }, scope);
}

/** `GET|HEAD /s/<token>/preview`: returns the preview image for chat apps. The request does not count as a visit. */
export async function getPreview(gateway: Gateway, exchange: Exchange, visit: Visit): Promise<void> {
  const picture = await findPicture(gateway, exchange, visit);
  if (picture === undefined) throw new HoldfastError("notFound", "This link has no preview image.");
  await getThumbnail(gateway, exchange, [String(picture.entryId)]);
}

/**
 * `GET|HEAD /s/<token>`: serves the link's web page, which loads its content with additional requests. This request
 * does not count as a visit.
 */
export async function getLinkPage(
  gateway: Gateway,
  exchange: Exchange,
  { page, token }: { readonly page: StaticRoute; readonly token: string },
): Promise<void> {
  const branding = await brandingOfPage(gateway);
  const serve = (status: 200 | 404, tags = "") =>
    page.serveWithHead(exchange, { ...branding, path: "/link.html", head: branding.head + tags, status });
  let head: string;
  try {
    head = await previewTagsOf(gateway, exchange, token);
  } catch (thrown) {
    // During an outage the page is served without preview tags, and reports the problem itself.
    if (!isHoldfastError(thrown, "notFound", "unavailable", "deadline", "tooBusy")) throw thrown;
    return serve(thrown.kind === "notFound" ? 404 : 200);
  }
  return serve(200, head);
}

/**
 * Returns the HTML tags from which chat apps build a preview. Links with a password or a visitor limit get only the
 * organisation's name.
 */
async function previewTagsOf(gateway: Gateway, exchange: Exchange, token: string): Promise<string> {
  const visit = await gateway.linkVisits.open({ ...visitorRequestOf(exchange, token), password: "" }, exchange.scope);
  const { name } = await gateway.branding.current();
  if (!isPublic(visit.link)) return name === "" ? "" : metaTagsOf({ site_name: name });
  const hasPicture = (await findPicture(gateway, exchange, visit)) !== undefined;
  return openGraphOf(visit.link, {
    address: `${exchange.info.webAppUrl}s/${token}`,
    siteName: name || "Holdfast",
    hasPicture,
    language: languageOf(exchange.request),
  });
}

/** Whether anybody with the URL may see the link's content, so that a preview reveals nothing. */
function isPublic({ passwordHash, hasVisitorLimit }: ResolveLinkResponse): boolean {
  return passwordHash === "" && !hasVisitorLimit;
}

function entryOf({ entry }: ResolveLinkResponse): Entry {
  return must(entry, "a link has an entry");
}

/** Finds the preview image of a public link: its file, or the first image on the first page of its folder. */
async function findPicture(gateway: Gateway, { scope }: Exchange, visit: Visit): Promise<Entry | undefined> {
  if (!isPublic(visit.link) || visit.link.isUploadOnly) return undefined;
  const entry = entryOf(visit.link);
  if (entry.kind === EntryKind.FILE)
    return /^(image\/|video\/|application\/pdf$)/.test(contentTypeOf(entry.name)) ? entry : undefined;
  const { entries } = await gateway.files(requireCaller(visit), scope).listPage({ id: entry.entryId });
  return entries.find(({ kind, name }) => kind === EntryKind.FILE && contentTypeOf(name).startsWith("image/"));
}

/** Renders the Open Graph tags of a link. Source: https://ogp.me. */
function openGraphOf(
  link: ResolveLinkResponse,
  page: {
    readonly address: string;
    readonly siteName: string;
    readonly hasPicture: boolean;
    readonly language: Language;
  },
): string {
  return metaTagsOf({
    type: "website",
    site_name: page.siteName,
    url: page.address,
    title: entryOf(link).name,
    description: translatePhrase(descriptionOf(link), page.language),
    ...(page.hasPicture && { image: `${page.address}/preview` }),
  });
}

function metaTagsOf(properties: Readonly<Record<string, string>>): string {
  return Object.entries(properties)
    .map(([property, text]) => `<meta property="og:${property}" content="${escapeHtml(text)}" />`)
    .join("");
}

function descriptionOf(link: ResolveLinkResponse): Phrase | string {
  if (link.isUploadOnly) return phrase("Upload files to this folder");
  if (link.collectionKind !== CollectionKind.UNSPECIFIED)
    return link.collectionKind === CollectionKind.ALBUM ? phrase("Album") : phrase("Shared items");
  const { kind, sizeBytes, treeBytes, treeFileCount } = entryOf(link);
  if (kind === EntryKind.FILE) return formatBytes(Number(sizeBytes));
  const totals = { count: Number(treeFileCount), size: formatBytes(Number(treeBytes)) };
  return phrase("{count, plural, one {# file} other {# files}}, {size}", totals);
}
