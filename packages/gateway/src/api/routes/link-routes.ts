/** The routes that only links have. docs/reference/http-api.md describes them. */
import { create, fromJsonString, toJson } from "@bufbuild/protobuf";
import { formatBytes, HoldfastError, ignoringKinds, isHoldfastError, must } from "@holdfast/base";
import type { ResolveLinkResponse } from "@holdfast/proto/master/v1/links";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { VisitRequestSchema, VisitResponseSchema, type VisitRequest } from "@holdfast/proto/sharing/v1/links";
import type { Visit, VisitorRequest } from "../../auth/link-visits.ts";
import type { Gateway } from "../../gateway.ts";
import type { Caller } from "../../fs/caller.ts";
import { credentialOf } from "../../http/authorization.ts";
import { contentTypeOf } from "../../http/content-type.ts";
import { sendJson } from "../../http/error-response.ts";
import { header, readBodyText, type Exchange } from "../../http/exchange.ts";
import type { StaticRoute } from "../../http/static-route.ts";
import { sendArchive } from "./archive-routes.ts";
import { getContent } from "./download-route.ts";
import { getThumbnail } from "./thumbnail-route.ts";

const visitBytesMax = 8192;
const senderNameLengthMax = 100;

/** What the headers of a visitor's request say. */
export function visitorRequestOf({ request, info }: Exchange, token: string): VisitorRequest {
  const authorization = header(request, "authorization") ?? "";
  const password = /^basic /i.test(authorization) ? (credentialOf(authorization) ?? "") : "";
  // Also from 0: players ask for the first bytes and then for all, and download managers keep no order.
  const intent = header(request, "range") === undefined ? undefined : "resume";
  return { token, cookie: info.visit, password, ip: info.ip, client: info.client, intent };
}

/** Errors: unauthenticated. */
export function requireCaller({ caller }: Visit): Caller {
  if (caller === undefined) throw new HoldfastError("unauthenticated", "This link needs its password.");
  return caller;
}

/** `POST ADDRESS/visit`: checks the password, gives the cookie, and says what the link leads to. */
export async function postVisit(gateway: Gateway, exchange: Exchange, token: string): Promise<void> {
  const { response, info, scope } = exchange;
  const body = await readVisitRequest(exchange);
  const usual = visitorRequestOf(exchange, token);
  const given = { password: body.password || usual.password, senderName: validSenderName(body.senderName) };
  const visit = await gateway.linkVisits.open({ ...usual, ...given, intent: "begin" }, scope);
  const { link, caller } = visit;
  if (caller !== undefined) {
    await visit.record({ isTransfer: false });
    response.setHeader("Set-Cookie", info.visitCookie(await visit.cookie()));
  }
  const { isUploadOnly, entry, sharerName, expiresAtMs, needsPlace, placesLeft, uploadBytesLeft } = link;
  const facts = { isUploadOnly, entry, sharerName, expiresAtMs, needsPlace, placesLeft, uploadBytesLeft };
  const answer =
    caller?.visitor === undefined ? { needsPassword: true } : { ...facts, senderName: caller.visitor.senderName };
  sendJson(response, 200, toJson(VisitResponseSchema, create(VisitResponseSchema, answer)) as Record<string, unknown>);
}

async function readVisitRequest(exchange: Exchange): Promise<VisitRequest> {
  const text = await readBodyText(exchange, visitBytesMax, "The password or the name is too long.");
  try {
    return fromJsonString(VisitRequestSchema, text || "{}", { ignoreUnknownFields: true });
  } catch {
    // The cause could quote the password.
    throw new HoldfastError("invalidArgument", 'The body is {"password"?: "...", "senderName"?: "..."}.');
  }
}

/** The owner reads it among their own words, so it has no characters that break lines or turn the direction of text. */
function validSenderName(typed: string | undefined): string | undefined {
  if (typed === undefined) return undefined;
  const name = typed
    .toWellFormed()
    .normalize("NFC")
    .replaceAll(/[\p{Cc}\p{Bidi_Control}\s]+/gu, " ")
    .trim();
  if (Array.from(name).length <= senderNameLengthMax) return name;
  throw new HoldfastError("invalidArgument", `A name has at most ${senderNameLengthMax} characters.`);
}

/** `GET|HEAD ADDRESS/download`: the file, or the folder as a zip. */
export async function getDownload(gateway: Gateway, exchange: Exchange, opening: Promise<Visit>): Promise<void> {
  const { request, response, info, scope } = exchange;
  const caller = await opening.then(requireCaller).catch((thrown: unknown) => {
    if (isHoldfastError(thrown, "unauthenticated"))
      response.setHeader("WWW-Authenticate", 'Basic realm="The password of this link", charset="UTF-8"');
    throw thrown;
  });
  const visit = await opening;
  const { link } = visit;
  if (link.isUploadOnly) throw new HoldfastError("denied", "This link only takes uploads. It has nothing to download.");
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

/** `GET|HEAD ADDRESS/preview`: the picture that chat programs show. It is not a visit. */
export async function getPreview(gateway: Gateway, exchange: Exchange, visit: Visit): Promise<void> {
  const picture = await findPicture(gateway, exchange, visit);
  if (picture === undefined) throw new HoldfastError("notFound", "This link has no picture.");
  await getThumbnail(gateway, exchange, [String(picture.entryId)]);
}

/** `GET|HEAD ADDRESS`: the public page, which asks for everything else itself. It is not a visit. */
export async function getLinkPage(
  gateway: Gateway,
  exchange: Exchange,
  { page, token }: { readonly page: StaticRoute; readonly token: string },
): Promise<void> {
  const describe = async () => {
    const visit = await gateway.linkVisits.open({ ...visitorRequestOf(exchange, token), password: "" }, exchange.scope);
    const hasPicture = (await findPicture(gateway, exchange, visit)) !== undefined;
    const address = `${exchange.info.address}s/${token}`;
    return isOpen(visit.link) ? openGraphOf(visit.link, { address, hasPicture }) : "";
  };
  // Without masters the page says so itself.
  const head = await describe()
    .catch(ignoringKinds("notFound"))
    .catch((thrown: unknown) => ignoringKinds("unavailable", "deadline", "tooBusy")(thrown) ?? "");
  await page.serveWithHead(exchange, { path: "/link.html", head: head ?? "", status: head === undefined ? 404 : 200 });
}

function isOpen({ passwordHash, hasVisitorLimit }: ResolveLinkResponse): boolean {
  return passwordHash === "" && !hasVisitorLimit;
}

function entryOf({ entry }: ResolveLinkResponse): Entry {
  return must(entry, "a link has an entry");
}

/** The file of an open link, or the first picture on the first page of its folder. */
async function findPicture(gateway: Gateway, { scope }: Exchange, visit: Visit): Promise<Entry | undefined> {
  if (!isOpen(visit.link) || visit.link.isUploadOnly) return undefined;
  const entry = entryOf(visit.link);
  if (entry.kind === EntryKind.FILE)
    return /^(image\/|video\/|application\/pdf$)/.test(contentTypeOf(entry.name)) ? entry : undefined;
  const { entries } = await gateway.files(requireCaller(visit), scope).listPage({ id: entry.entryId });
  return entries.find(({ kind, name }) => kind === EntryKind.FILE && contentTypeOf(name).startsWith("image/"));
}

/** Source: https://ogp.me. */
function openGraphOf(
  link: ResolveLinkResponse,
  page: { readonly address: string; readonly hasPicture: boolean },
): string {
  const { name, kind, sizeBytes, treeBytes, treeFileCount } = entryOf(link);
  const files = `${treeFileCount} ${treeFileCount === 1n ? "file" : "files"}, ${formatBytes(Number(treeBytes))}`;
  const content = kind === EntryKind.FILE ? formatBytes(Number(sizeBytes)) : files;
  const properties = {
    type: "website",
    site_name: "Holdfast",
    url: page.address,
    title: name,
    description: link.isUploadOnly ? "Send files to this folder" : content,
    ...(page.hasPicture && { image: `${page.address}/preview` }),
  };
  const escaped = (text: string) => text.replaceAll(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return Object.entries(properties)
    .map(([property, text]) => `<meta property="og:${property}" content="${escaped(text)}" />`)
    .join("");
}
