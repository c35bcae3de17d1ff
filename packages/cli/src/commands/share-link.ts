import { formatBytes, HoldfastError, isLoopbackUrl, must } from "@holdfast/base";
import type { Link, LinkVisit } from "@holdfast/proto/model/v1/link";
import { Role } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatTime, isoTime } from "../output.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { pagesOf, sendChange, withRetries } from "../transfer/retry.ts";
import { anyText, duration, optionalBigInt, orZero, size, wholeNumber, type Value } from "../values.ts";
import { readPassword } from "./account.ts";
import { linkDocument, linkTable, settingsLabel, stateLabel, withServerPath } from "./link-words.ts";

/** An expiry in ms since 1970: a duration from now such as "7d", or the end of a local day such as "2027-01-31". */
const endTime: Value<number> = {
  name: "DURATION|DATE",
  parse(text) {
    const [, year, month, day] = (/^(\d{4})-(\d\d)-(\d\d)$/.exec(text) ?? []).map(Number);
    if (year === undefined || month === undefined) return Date.now() + duration.parse(text);
    const end = new Date(year, month - 1, day, 23, 59, 59, 999);
    if (end.getMonth() !== month - 1 || end.getTime() < Date.now())
      throw new UsageError(`"${text}" is not a day from today on.`);
    return end.getTime();
  },
};

const settingOptions = {
  passwordStdin: { help: "visitors need a password, which is read from standard input" },
  expires: {
    value: orZero("never", endTime),
    help: "it ends after a time such as 7d, or with a day such as 2027-01-31",
  },
  count: { value: orZero("any", wholeNumber(1000)), help: "only this many visitors may download or upload" },
  maxSize: { value: size, help: "what an upload-only link accepts in all; 10GB at first" },
} as const;

/** The argument of every command for one link. */
export const linkArgument = { value: anyText("LINK"), help: "the number of a link, or its address" } as const;

/** Returns the id if the LINK argument is a number, or undefined if it is a URL. */
export function typedLinkId(typed: string): bigint | undefined {
  return /^[0-9]{1,15}$/.test(typed) ? BigInt(typed) : undefined;
}

export const shareLink = defineCommand({
  name: "share link",
  summary: "make a link for people without an account, and print its address",
  details: "ADDRESS/download gives the file, or the folder as a zip. Each call makes another link.",
  arguments: { path: { value: remoteEntry, help: "a file or a folder" } },
  options: { uploadOnly: { help: "visitors can only send files to the folder, and see nothing" }, ...settingOptions },
  examples: [
    "holdfast share link /Trips --expires 7d",
    "holdfast share link /Contract.pdf --count 1 --password-stdin < password.txt",
    "holdfast share link /Inbox --upload-only --max-size 2GB",
  ],
  async run({ path, uploadOnly, passwordStdin, expires = 0, count = 0, maxSize = 0 }, { output, terminal, signal }) {
    const session = await openSession();
    const request = {
      entryId: (await entryAt(session, path)).entryId,
      isUploadOnly: uploadOnly,
      password: passwordStdin ? await readPassword(terminal) : "",
      expiresAtMs: BigInt(expires),
      visitorsMax: count,
      uploadBytesMax: BigInt(maxSize),
    };
    const answer = await sendChange(session.links.createLink, request, signal);
    const link = withServerPath(session, must(answer.link, "a new link is in the answer"));
    output.document({ path, ...linkDocument(link) });
    output.line(link.address);
    if (!terminal.isInteractive || output.isJson) return;
    output.note(`Link ${link.linkId}: ${settingsLabel(link)}.`);
    if (isLoopbackUrl(link.address))
      output.note("This address works only on this computer. For others, sign in by the address in the network.");
  },
});

export const shareLinksLs = defineCommand({
  name: "share links ls",
  summary: "list the links that reach something, or all links to your files",
  arguments: { path: { value: remoteEntry, isOptional: true, help: "a file or a folder" } },
  examples: ["holdfast share links ls", "holdfast share links ls /Trips"],
  async run({ path }, { output }) {
    const session = await openSession();
    const links = await (path === undefined
      ? ownLinks(session)
      : linksReaching(session, (await entryAt(session, path)).entryId));
    output.document({ links: links.map(linkDocument) });
    output.line(links.length === 0 ? "There is no link." : linkTable(links));
  },
});

export const shareLinksSet = defineCommand({
  name: "share links set",
  summary: "change a link; its address stays",
  details: "A new password ends all visits. A later end or a higher count makes a link work again.",
  arguments: { link: linkArgument },
  options: { ...settingOptions, noPassword: { help: "visitors need no password" } },
  examples: ["holdfast share links set 12 --expires 30d", "holdfast share links set 12 --no-password --count any"],
  async run({ link: typed, passwordStdin, noPassword, expires, count, maxSize }, { output, terminal, signal }) {
    if (passwordStdin && noPassword) throw new UsageError("Use --password-stdin or --no-password.");
    if (!passwordStdin && !noPassword && (expires ?? count ?? maxSize) === undefined)
      throw new UsageError("Say what to change: --expires, --count, --max-size, --password-stdin or --no-password.");
    const session = await openSession();
    const request = {
      linkId: await findLinkId(session, typed),
      ...(noPassword && { password: "" }),
      ...(passwordStdin && { password: await readPassword(terminal) }),
      expiresAtMs: optionalBigInt(expires),
      visitorsMax: count,
      uploadBytesMax: optionalBigInt(maxSize),
    };
    const answer = await sendChange(session.links.updateLink, request, signal);
    const link = withServerPath(session, must(answer.link, "a changed link is in the answer"));
    output.document(linkDocument(link));
    output.line(`Link ${link.linkId} (${stateLabel(link)}): ${settingsLabel(link)}.`);
  },
});

export const shareLinksTakeOver = defineCommand({
  name: "share links take-over",
  summary: "become the creator of a link, so that a stopped link works again",
  details:
    "A link stops when its creator may no longer share, or when the app password that created it is revoked. Taking it over keeps its URL, which the former creator still knows.",
  arguments: { link: linkArgument },
  examples: ["holdfast share links take-over 12"],
  async run({ link: typed }, { output, signal }) {
    const session = await openSession();
    const linkId = await findLinkId(session, typed);
    const answer = await sendChange(session.links.takeOverLink, { linkId }, signal);
    const link = withServerPath(session, must(answer.link, "a link that was taken over is in the answer"));
    output.document(linkDocument(link));
    output.line(`You have taken over link ${link.linkId} (${stateLabel(link)}).`);
  },
});

export const shareLinksRm = defineCommand({
  name: "share links rm",
  summary: "end a link permanently",
  arguments: { link: linkArgument },
  examples: ["holdfast share links rm 12"],
  async run({ link }, { output, signal }) {
    const session = await openSession();
    const linkId = await findLinkId(session, link);
    await sendChange(session.links.removeLink, { linkId }, signal);
    output.document({ linkId: String(linkId), ended: true });
    output.line(`Link ${linkId} has ended.`);
  },
});

export const shareLinksVisits = defineCommand({
  name: "share links visits",
  summary: "list who used a link, and when",
  details: "The last 50 visits are kept. Senders choose their names themselves.",
  arguments: { link: linkArgument },
  examples: ["holdfast share links visits 12"],
  async run({ link }, { output }) {
    const session = await openSession();
    const linkId = await findLinkId(session, link);
    const { visits } = await withRetries(() => session.links.listLinkVisits({ linkId }));
    output.document({ visits: visits.map(visitDocument) });
    const table = formatTable(["WHEN", "FROM", "NAME", "DID", "WITH"], visits.map(visitRow));
    output.line(visits.length === 0 ? "Nobody has used this link." : table);
  },
});

function visitDocument(visit: LinkVisit): Record<string, unknown> {
  const { ip, client, senderName, hasDownloaded, uploadedFileCount, uploadedBytes } = visit;
  const at = isoTime(visit.atMs);
  return { at, ip: ip || null, client, senderName, hasDownloaded, uploadedFileCount, uploadedBytes };
}

function visitRow(visit: LinkVisit): readonly string[] {
  const { uploadedFileCount: count } = visit;
  const sent = `sent ${count} ${count === 1 ? "file" : "files"}, ${formatBytes(Number(visit.uploadedBytes))}`;
  const looked = visit.hasDownloaded ? "downloaded" : "opened";
  const did = count > 0 ? sent : looked;
  return [formatTime(visit.atMs), visit.ip || "unknown", visit.senderName, did, visit.client];
}

/** An entry's links, then those of the folders above it. Errors: `denied` if the caller may not see them. */
export async function linksReaching(session: Session, entryId: bigint): Promise<readonly Link[]> {
  const { links, inheritedLinks } = await withRetries(() => session.links.listLinks({ entryId }));
  return [...links, ...inheritedLinks].map((link) => withServerPath(session, link));
}

/** The links to the caller's own files outside the trash. */
async function ownLinks(session: Session): Promise<readonly Link[]> {
  const all: Link[] = [];
  for await (const page of pagesOf((paging) => session.shares.listSharedByMe(paging))) {
    for (const { entry, linkCount } of page.entries)
      if (entry !== undefined && linkCount > 0)
        all.push(...(await linksReaching(session, entry.entryId)).filter(({ entryId }) => entryId === entry.entryId));
  }
  return all;
}

/**
 * Lists the links of every entry that has a stopped link, within the team folders and shares that the caller manages.
 */
async function linksOfStoppedEntries(session: Session): Promise<readonly Link[]> {
  const all: Link[] = [];
  for (const { entry } of (await withRetries(() => session.shares.listSharedWithMe({}))).shares) {
    if (entry?.role === undefined || entry.role < Role.MANAGER) continue;
    // A review has no URLs, so each entry's links are listed again.
    const review = await withRetries(() => session.links.reviewAccess({ entryId: entry.entryId }));
    for (const entryId of new Set(review.links.map((link) => link.entryId)))
      all.push(...(await linksReaching(session, entryId)));
  }
  return all;
}

/** Resolves a link's number or URL to its id. Errors: `notFound`. */
async function findLinkId(session: Session, typed: string): Promise<bigint> {
  const hasToken = ({ address }: Link) => address !== "" && typed.split("/").includes(address.split("/").at(-1) ?? "");
  const linkId =
    typedLinkId(typed) ??
    (await ownLinks(session)).find(hasToken)?.linkId ??
    (await linksOfStoppedEntries(session)).find(hasToken)?.linkId;
  if (linkId !== undefined) return linkId;
  throw new HoldfastError(
    "notFound",
    "None of your own files has this link. If it is in a team folder or a share, give its number, which `holdfast share links ls PATH` shows.",
  );
}
