/** MKCOL, DELETE, COPY and MOVE. Source: RFC 4918 sections 9.3, 9.6, 9.8 and 9.9. */
import { HoldfastError, ignoringKinds, isHoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Target } from "../fs/refs.ts";
import { header, readBody } from "../http/exchange.ts";
import { destinationOf } from "./addresses.ts";
import { checkConditions, entryAt, etagAsSeen, rulesAsSeen } from "./conditions.ts";
import type { DavRequest, Place } from "./dialect.ts";
import { conditionFailed, DavError } from "./errors.ts";
import { etagOf, isFolder } from "./properties.ts";
import { depthOf } from "./propfind.ts";
import { hasBody } from "./xml.ts";

/** Makes a folder. */
export async function mkcol(request: DavRequest, place: Place): Promise<void> {
  const { exchange, files } = request;
  const { target } = place;
  if (hasBody(exchange) && (await readBody(exchange, 0)) === undefined)
    throw new DavError(415, "MKCOL takes no body here. Nothing was made.");
  if (target === undefined) throw existsAlready();
  await checkConditions(request, place);
  const entry = await files.mkdir(target).catch(async (thrown: unknown) => {
    // rclone makes the folder of every file, also one that it may write in but could not have made.
    const isThere = isHoldfastError(thrown, "denied") && (await entryAt(request, place)) !== undefined;
    if (isThere || isHoldfastError(thrown, "nameTaken")) throw existsAlready();
    throw await explainMissingFolder(request, target, thrown);
  });
  answerWith(request, entry, 201);
}

function existsAlready(): DavError {
  return new DavError(405, "There is a file or folder at this address already. Nothing was changed.");
}

/** Returns 409 for an error that comes of a missing folder, or of a file in its place. Otherwise the error itself. */
export async function explainMissingFolder({ files }: DavRequest, to: Target, thrown: unknown): Promise<unknown> {
  if (thrown instanceof DavError || !isHoldfastError(thrown, "notFound", "invalidArgument")) return thrown;
  const parent = await files.stat(to.parent).catch(ignoringKinds("notFound"));
  if (parent !== undefined && isFolder(parent.entry)) return thrown;
  return new DavError(409, "The folder that it is to go into does not exist. Nothing was changed; make it first.");
}

/** Moves a file or folder to the trash. */
export async function remove(request: DavRequest, place: Place): Promise<void> {
  const { exchange, files } = request;
  if (place.target === undefined) throw refusal("The top folder can't be deleted.");
  if (depthOf(exchange) !== Infinity) requireWholeFolder(await entryAt(request, place));
  const seen = await checkConditions(request, place);
  await files.remove({ path: place.path }, { ifEtag: etagAsSeen(seen, place) });
  exchange.response.writeHead(204).end();
}

function requireWholeFolder(entry: Entry | undefined): void {
  if (entry !== undefined && isFolder(entry))
    throw new DavError(400, "For a folder this method does not take that Depth. Nothing was changed.");
}

/** Answers COPY and MOVE. */
export async function transfer(request: DavRequest, from: Place): Promise<void> {
  const { exchange, files, dialect } = request;
  const isMove = exchange.request.method === "MOVE";
  const to = destinationOf(request);
  const { target } = to;
  const [depth, mayOverwrite] = [depthOf(exchange), mayOverwriteOf(request)];
  const [{ entry: source }, present] = await Promise.all([files.stat({ path: from.path }), entryAt(request, to)]);
  if (from.target === undefined || target === undefined) throw refusal("The top folder stays where it is.");
  if (depth === 1 || (depth === 0 && isMove)) requireWholeFolder(source);
  const seen = await checkConditions(request, from);
  if (from.path === to.path) throw refusal("Source and destination are the same.");
  if (present !== undefined && !mayOverwrite) throw conditionFailed();
  if (from.path.startsWith(`${to.path}/`) || (depth > 0 && to.path.startsWith(`${from.path}/`)))
    throw refusal("Source and destination lie within each other.");
  const isReplaced = present !== undefined && (isFolder(source) || isFolder(present));
  if (isReplaced) await request.filesFor("overwrite").remove({ id: present.entryId }, { ifEtag: present.tag });
  const onTarget = mayOverwrite && !isReplaced ? rulesAsSeen(seen, to) : { onConflict: ConflictPolicy.FAIL };
  const asked = { ...onTarget, ifEtag: etagAsSeen(seen, from) };
  const rules = dialect.prepareTransfer?.(request, asked) ?? asked;
  const act = async (): Promise<Entry> => {
    if (isMove) return (await files.move({ path: from.path }, target, rules)).entry;
    if (depth === 0 && isFolder(source)) return files.mkdir(target);
    return (await files.copy({ path: from.path }, target, rules)).entry;
  };
  const entry = await act().catch(async (thrown: unknown) => {
    throw isHoldfastError(thrown, "nameTaken")
      ? conditionFailed()
      : await explainMissingFolder(request, target, thrown);
  });
  answerWith(request, entry, present === undefined ? 201 : 204);
}

/** The header `Overwrite`; without it, true. Errors: 400. */
export function mayOverwriteOf({ exchange }: DavRequest): boolean {
  const text = header(exchange.request, "overwrite")?.toUpperCase() ?? "T";
  if (text !== "T" && text !== "F") throw new DavError(400, "Overwrite is T or F. Nothing was changed.");
  return text === "T";
}

function refusal(reason: string): HoldfastError {
  return new HoldfastError("denied", `${reason} Nothing was changed.`);
}

function answerWith(request: DavRequest, entry: Entry, status: 201 | 204): void {
  const { response } = request.exchange;
  const etag = etagOf(entry);
  if (entry.tag !== "") response.setHeader("ETag", etag);
  request.dialect.setHeaders?.(request, { entryId: entry.entryId, etag, entry });
  response.statusCode = status;
  response.end();
}
