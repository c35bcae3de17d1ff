/** Serves shares and public links in the format of the apps. Source: Nextcloud's developer manual, "OCS Share API". */
import {
  HoldfastError,
  ignoringKinds,
  includesRole,
  phrase,
  roles,
  sharedWithMeName,
  shareNumberOf,
  teamFoldersId,
  teamFoldersName,
} from "@holdfast/base";
import { ShareMode } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import { exactGranteeIn, Sharing } from "../../auth/sharing.ts";
import type { Caller } from "../../fs/caller.ts";
import type { FileSystem } from "../../fs/file-system.ts";
import { folderPathOf, pathOf, type ListedEntry } from "../../fs/listed-entry.ts";
import type { Ref } from "../../fs/refs.ts";
import type { Gateway } from "../../gateway.ts";
import type { Exchange } from "../../http/exchange.ts";
import { isFolder } from "../../webdav/properties.ts";
import type { OcsValue } from "../ocs.ts";
import { isTrue, readParameters } from "../parameters.ts";
import { appUserIdOf } from "../user-id.ts";
import { describeCommon, describeGrantee, describeLink, describeShare, displayNameOf } from "./share-descriptions.ts";
import { expiryAsked, linkSettingsAsked, permissionsOfRole, refusal, roleAsked, shareTypes } from "./share-settings.ts";

/**
 * The maximum number of shared entries in a listing. The limit exists because each entry requires one or two queries to
 * the masters.
 */
const listedEntriesMax = 10_000;

interface ShareRequest {
  readonly caller: Caller;
  readonly files: FileSystem;
  readonly sharing: Sharing;
  readonly parameters: ReadonlyMap<string, string>;
  /** The share's id from the URL. If the id is missing or out of range, this is 0, which matches no share. */
  readonly shareNumber: number;
}

/** Creates the handler for a sharing route. The route's only capture group, if it has one, is the share's id. */
export function aboutShares(answer: (request: ShareRequest) => Promise<OcsValue>) {
  return async (gateway: Gateway, exchange: Exchange, [id = "0"]: readonly string[]): Promise<OcsValue> => {
    const { scope, info } = exchange;
    const caller = await exchange.caller();
    const sharing = new Sharing(gateway, { caller, scope, address: info.webAppUrl });
    const shareNumber = Number(id) < 2 ** 31 ? Number(id) : 0;
    const parameters = await readParameters(exchange);
    return answer({ caller, files: gateway.files(caller, scope), sharing, parameters, shareNumber });
  };
}

/**
 * Lists the shares of `path`, or of its children if `subfiles` is set. If no path is given, the list covers all the
 * caller's files. If `shared_with_me` is set, the list contains the shares that the caller has received.
 */
export async function listShares(request: ShareRequest): Promise<OcsValue> {
  const { sharing, parameters } = request;
  const path = pathIn(request);
  if (isTrue(parameters.get("shared_with_me"))) return listReceived(request, path);
  const entries = path === undefined ? sharing.sharedByMe() : entriesAt(request, path);
  const shares: OcsValue[] = [];
  let entryCount = 0;
  for await (const found of entries) {
    const { entryId, isShared, hasLink, role = roles.owner } = found.entry;
    const listsShares = isShared === true && includesRole(role, roles.manager);
    const listsLinks = hasLink === true && includesRole(role, roles.editor);
    if (!listsShares && !listsLinks) continue;
    entryCount += 1;
    if (entryCount > listedEntriesMax)
      throw new HoldfastError("tooLarge", phrase("There are too many shares to list."));
    // Editors get only their own links, and are refused unless they may have any.
    const linked = listsLinks ? await sharing.links(entryId).catch(ignoringKinds("denied")) : undefined;
    // The apps cannot show the links of public buckets, which have no token.
    const links = linked?.links.filter(({ bucket }) => bucket === undefined) ?? [];
    shares.push(...links.map((link) => describeLink(found, link)));
    if (!listsShares) continue;
    const own = await sharing.shares(entryId);
    shares.push(...own.shares.map((share) => describeShare(found, share, own.owner)));
  }
  return shares;
}

async function* entriesAt({ files, parameters }: ShareRequest, path: string): AsyncGenerator<ListedEntry> {
  if (!isTrue(parameters.get("subfiles"))) yield await locate(files, { path });
  else
    for await (const { entries } of files.list({ path })) yield* entries.map((entry) => ({ entry, folderPath: path }));
}

async function listReceived({ caller, sharing }: ShareRequest, path: string | undefined): Promise<OcsValue> {
  return (await sharing.sharedWithMe()).flatMap(({ entry, owner, sharedBy, sharedAtMs, expiresAtMs }) => {
    const folderName = entry?.parentId === BigInt(teamFoldersId) ? teamFoldersName : sharedWithMeName;
    const found = entry && { entry, folderPath: `/${folderName}` };
    if (found === undefined || (path !== undefined && path !== pathOf(found))) return [];
    const shareNumber = shareNumberOf(found.entry.entryId, caller.userId);
    return {
      ...describeCommon(found, { shareNumber, owner, creator: sharedBy, atMs: sharedAtMs, expiresAtMs }),
      share_type: shareTypes.person,
      share_with: appUserIdOf(caller),
      share_with_displayname: caller.email,
      permissions: permissionsOfRole(found.entry.role ?? roles.viewer, isFolder(found.entry)),
      can_edit: false,
      can_delete: false,
    };
  });
}

/** Describes one share or link. Errors: notFound. */
export async function getShare(request: ShareRequest): Promise<OcsValue> {
  const { files, sharing, shareNumber } = request;
  const { entryId, granteeId, linkId } = await sharing.find(shareNumber);
  const found = await locate(files, { id: entryId });
  return [linkId === 0n ? await readShare(sharing, found, granteeId) : describeLink(found, await sharing.link(linkId))];
}

/** Creates a share or a link. Errors: notFound (path or grantee), denied, invalidArgument. */
export async function createShare(request: ShareRequest): Promise<OcsValue> {
  const { files, sharing, parameters } = request;
  const path = pathIn(request);
  if (path === undefined) throw refusal("Specify the path of a file or folder.");
  const found = await locate(files, { path });
  const { entryId } = found.entry;
  const shareType = Number(parameters.get("shareType") || Number.NaN);
  if (shareType === shareTypes.link) {
    const { isUploadOnly = false, password = "", expiresAtMs = 0n } = linkSettingsAsked(parameters);
    return describeLink(found, await sharing.createLink({ entryId, isUploadOnly, password, expiresAtMs }));
  }
  if (shareType !== shareTypes.person && shareType !== shareTypes.group)
    throw refusal("You can share only with a user or a group on this server, or with a public link.");
  const role = roleAsked(parameters, isFolder(found.entry)) ?? roles.viewer;
  // Do not accept a user id here, because someone could try every id and so learn every user's e-mail address.
  const granteeId = (await sharing.granteeNamed(parameters.get("shareWith") ?? ""))?.id;
  if (granteeId === undefined)
    throw new HoldfastError("notFound", phrase("No other user has this e-mail address, and no group has this name."));
  await sharing.setShare(entryId, granteeId, { mode: ShareMode.ADD, role, expiresAtMs: expiryAsked(parameters) });
  return readShare(sharing, found, granteeId);
}

/** Changes the role or the expiry date of a share, or the settings of a link. Errors: notFound, denied, invalidArgument. */
export async function updateShare(request: ShareRequest): Promise<OcsValue> {
  const { files, sharing, parameters, shareNumber } = request;
  const { entryId, granteeId, linkId } = await sharing.find(shareNumber);
  const found = await locate(files, { id: entryId });
  if (linkId !== 0n) {
    const { isUploadOnly, ...changes } = linkSettingsAsked(parameters, await sharing.link(linkId));
    return describeLink(found, await sharing.updateLink({ ...changes, linkId, becomesUploadOnly: isUploadOnly }));
  }
  const { share } = await findShare(sharing, found, granteeId);
  const asked = roleAsked(parameters, isFolder(found.entry)) ?? share.role;
  // The apps cannot tell a commenter from a viewer, so a commenter keeps that role if an app asks for viewing only.
  const role = asked === roles.viewer && share.role === roles.commenter ? share.role : asked;
  const expiresAtMs = expiryAsked(parameters, share);
  if (role !== share.role || expiresAtMs !== undefined)
    await sharing.setShare(entryId, granteeId, { mode: ShareMode.CHANGE, role, expiresAtMs });
  return readShare(sharing, found, granteeId);
}

/** Revokes a share or a link. Errors: notFound. */
export async function deleteShare({ sharing, shareNumber }: ShareRequest): Promise<OcsValue> {
  const { entryId, granteeId, linkId } = await sharing.find(shareNumber);
  await (linkId === 0n ? sharing.removeShare(entryId, granteeId) : sharing.removeLink(linkId));
  return [];
}

/** Suggests the same people and groups as the web app's share dialog. Apps show an exact match first. */
export async function findSharees({ sharing, parameters }: ShareRequest): Promise<OcsValue> {
  const text = parameters.get("search") ?? "";
  const grantees = await sharing.suggestGrantees(text);
  const exact = exactGranteeIn(grantees, text);
  const others = grantees.filter((grantee) => grantee !== exact);
  return { ...describeSharees(others), exact: describeSharees(exact === undefined ? [] : [exact]) };
}

/** The lists for the other kinds of recipient are always empty, but the Android app requires them. */
function describeSharees(grantees: readonly Profile[]) {
  const describe = (grantee: Profile) => ({
    label: displayNameOf(grantee),
    shareWithDisplayNameUnique: grantee.email,
    value: {
      shareType: describeGrantee(grantee).share_type,
      shareWith: grantee.email || grantee.name,
      // The desktop client shows this text after the label, which tells people with the same name apart.
      shareWithAdditionalInfo: (grantee.name && grantee.email) || undefined,
    },
  });
  const users = grantees.filter(({ kind }) => kind !== ProfileKind.GROUP).map(describe);
  const groups = grantees.filter(({ kind }) => kind === ProfileKind.GROUP).map(describe);
  return { users, groups, remotes: [], remote_groups: [], emails: [], circles: [], rooms: [] };
}

function pathIn({ parameters }: ShareRequest): string | undefined {
  const path = parameters.get("path") ?? "";
  const names = path.split("/").filter((name) => name !== "");
  return path === "" ? undefined : `/${names.join("/")}`.normalize("NFC");
}

async function locate(files: FileSystem, at: Ref): Promise<ListedEntry> {
  const { entry, ancestors } = await files.stat(at);
  return { entry, folderPath: folderPathOf(ancestors) };
}

async function findShare(sharing: Sharing, found: ListedEntry, granteeId: bigint) {
  const { owner, shares } = await sharing.shares(found.entry.entryId);
  const share = shares.find(({ grantee }) => grantee?.id === granteeId);
  if (share === undefined) throw new HoldfastError("notFound", phrase("This share has just been removed."));
  return { share, owner };
}

async function readShare(sharing: Sharing, found: ListedEntry, granteeId: bigint): Promise<OcsValue> {
  const { share, owner } = await findShare(sharing, found, granteeId);
  return describeShare(found, share, owner);
}
