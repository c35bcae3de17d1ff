import {
  counted,
  emailKey,
  formatCredentialId,
  HoldfastError,
  ignoringKinds,
  listWords,
  must,
  roleName,
  roles,
  sharedWithMeName,
  teamFoldersName,
} from "@holdfast/base";
import { ShareMode, type Share, type SharedEntry } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, Role, type Entry } from "@holdfast/proto/model/v1/model";
import { defineCommand, type Command } from "../../command.ts";
import { formatTable, isoTimeIfSet, type Output } from "../../output.ts";
import { entryAt, isFolder, joinPath, markFolder, receivedShares, remoteEntry } from "../../remote-path.ts";
import { openSession, type Session } from "../../session.ts";
import { pagesOf, sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, oneOf } from "../../values.ts";
import { readSuspendedIds, suspendedLabel } from "../accounts/suspended.ts";
import { confirmGuests } from "./guest.ts";
import { linkDocument, linkTable } from "./link-words.ts";
import { expiresOption, linksReaching } from "./share-link.ts";
import { withReview } from "./share-review.ts";
import { profileDocument, profileLabel, shareDocument, untilLabel } from "./share-words.ts";

const shareArguments = {
  path: { value: remoteEntry, help: "a file or a folder" },
  who: { value: anyText("WHO", "grantee"), isRepeated: true, help: "e-mail addresses of people, or names of groups" },
} as const;

export const shareAdd = defineCommand({
  name: "share add",
  summary: "share with people or groups, or change their role or expiry date",
  details:
    'A viewer can view, download and copy the current version. A commenter can also read and write comments. An editor can also add, replace, rename, move and delete items, and see the version history. A manager can also share, and their access cannot expire. An existing share keeps its role unless you add --role, and its expiry date unless you add --expires, and "--expires never" removes it. If any name is unknown, nothing is shared. To invite an e-mail address that has no account as a guest, add --guest, or confirm when the command asks.',
  arguments: shareArguments,
  options: {
    role: {
      value: oneOf("viewer", "commenter", "editor", "manager"),
      help: "the role to grant; viewer for a new share",
    },
    guest: { help: "invite e-mail addresses that have no account as guests" },
    expires: expiresOption,
    message: { value: anyText("TEXT"), help: "a message for the notification and its e-mail" },
  },
  examples: [
    "holdfast share add /Trips jonna@example.org --role editor",
    "holdfast share add /Minutes.odt Board --message 'Please read this.'",
    "holdfast share add /Drafts client@example.com --guest --expires 7d",
  ],
  async run({ path, who, role, guest, expires, message }, { output, terminal, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const guestEmails = await confirmGuests({ session, terminal }, { entryId, path, who, isConfirmed: guest });
    await withReview(
      { session, output },
      { entryId, path, who: (role ?? "manager") === "manager" ? [] : who },
      async () => {
        const granteeNames = who.filter((name) => !guestEmails.includes(name));
        const expiresAtMs = expires === undefined ? undefined : BigInt(expires);
        // Adding somebody must not bring back a higher role that a restore has suspended.
        const terms =
          role === undefined && expires === undefined
            ? { role: roles.viewer, mode: ShareMode.ADD }
            : { role: role === undefined ? Role.UNSPECIFIED : roles[role], expiresAtMs };
        const request = { entryId, granteeNames, guestEmails, ...terms, message };
        const { invitedEmails, isKeptInOutbox, keptShares } = await sendChange(
          session.shares.setShares,
          request,
          signal,
        );
        const invitations = guestEmails.length > 0 && { guests: guestEmails, invited: invitedEmails, isKeptInOutbox };
        const expiry = expiresAtMs !== undefined && { expiresAt: isoTimeIfSet(expiresAtMs) ?? null };
        const kept = keptShares.map((share) => ({
          who: share.granteeName,
          role: roleName(share.role),
          expiresAt: isoTimeIfSet(share.expiresAtMs) ?? null,
        }));
        const given = { who, role: role ?? "viewer", ...expiry, ...(kept.length > 0 && { kept }) };
        output.document({ path, entryId: String(entryId), ...given, ...invitations });
        const names = who
          .filter((name) => !kept.some((share) => emailKey(share.who) === emailKey(name)))
          .map((name) => (guestEmails.includes(name) ? `${name} (guest)` : name));
        if (names.length > 0)
          output.line(`${path} is shared with ${listWords(names)} as ${given.role}${untilLabel(expires)}.`);
        for (const share of keptShares)
          output.line(`${share.granteeName} keeps the role ${roleName(share.role)}${untilLabel(share.expiresAtMs)}.`);
        if (isKeptInOutbox)
          output.note(
            `No invitation was sent, because this server has no mail server. An administrator can pass on the invitation and the sign-in codes from \`holdfast admin outbox\`. To send a public link instead, run: holdfast link create "${path}"`,
          );
        else if (invitedEmails.length > 0) output.line(`An invitation is being sent to ${listWords(invitedEmails)}.`);
      },
    );
  },
});

export const shareRm = defineCommand({
  name: "share rm",
  summary: "remove people or groups from a share",
  arguments: shareArguments,
  examples: ["holdfast share rm /Trips jonna@example.org"],
  async run({ path, who }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    await withReview({ session, output }, { entryId, path, who }, async () => {
      for (const granteeName of who) {
        await sendChange(session.shares.removeShare, { entryId, granteeName }, signal);
        output.record({ path, entryId: String(entryId), who: granteeName });
        output.line(`Removed ${granteeName} from the share of ${path}.`);
      }
    });
  },
});

export const shareLs = defineCommand({
  name: "share ls",
  summary: "list all your shares, or who has access to one item",
  arguments: { path: { value: remoteEntry, isOptional: true, help: "a file or a folder" } },
  examples: ["holdfast share ls", "holdfast share ls /Trips"],
  async run({ path }, { output }) {
    const session = await openSession();
    await (path === undefined ? listAll(session, output) : listAccess(session, path, output));
  },
});

async function listAccess(session: Session, path: string, output: Output): Promise<void> {
  const { entryId } = await entryAt(session, path);
  const isSuspended = await readShareSuspensions(session);
  const { owner, shares, role, isRestricted } = await withRetries(() => session.shares.listShares({ entryId }));
  // Ignore a refusal, because usually only managers may list links. (An editor may list their own links to items that
  // they moved here.)
  const links = await linksReaching(session, entryId).catch(ignoringKinds("denied"));
  output.document({
    path,
    entryId: String(entryId),
    role: roleName(role),
    owner: profileDocument(owner),
    ...(isRestricted && { isRestricted }),
    shares: shares.map((share) => markedShareDocument(share, isSuspended)),
    links: links?.map(linkDocument) ?? null,
  });
  const rows = shares.map((share) => [
    profileLabel(share.grantee),
    roleLabel(share, isSuspended),
    share.isInherited ? `from ${share.entryName || "a parent folder"}` : "",
  ]);
  output.line(formatTable(["WHO", "ROLE", "INHERITED"], [[profileLabel(owner), "owner", ""], ...rows]));
  if (isRestricted) output.line("This folder is restricted to managers and the people added to it.");
  if (shares.some(({ isSharerGone }) => isSharerGone))
    output.note(`Some shares were added by people who can no longer share. See: holdfast share review "${path}"`);
  if (links !== undefined && links.length > 0) output.line(`\n${linkTable(links)}`);
}

/** Returns null if the answer is unknown. */
type SuspensionTest = (share: Share) => boolean | null;

/** Returns a function that tells whether a share was suspended after a restore. */
async function readShareSuspensions(session: Session): Promise<SuspensionTest> {
  const suspendedIds = await readSuspendedIds(session).catch(ignoringKinds("denied"));
  // An app password may list shares, but may not ask which of them are suspended.
  if (suspendedIds === undefined) return () => null;
  return ({ entryId, grantee }) =>
    grantee !== undefined && suspendedIds.has(formatCredentialId("share", entryId, grantee.id));
}

function markedShareDocument(share: Share, isSuspended: SuspensionTest): Record<string, unknown> {
  return { ...shareDocument(share), ...(isSuspended(share) !== false && { isSuspended: isSuspended(share) }) };
}

function roleLabel(share: Share, isSuspended: SuspensionTest): string {
  const label = `${roleName(share.role)}${untilLabel(share.expiresAtMs)}`;
  return isSuspended(share) === true ? `${label}, ${suspendedLabel}` : label;
}

async function listAll(session: Session, output: Output): Promise<void> {
  const isSuspended = await readShareSuspensions(session);
  const [given, received] = await Promise.all([sharedByMe(session), receivedShares(session)]);
  output.document({
    sharedByMe: given.map(({ entry, path, shares, linkCount }) => ({
      ...entryFields(entry, path),
      shares: shares.map((share) => markedShareDocument(share, isSuspended)),
      linkCount,
      ...(entry.isPublic && { isPublic: true }),
    })),
    sharedWithMe: received.map(({ entry, path, owner, isHidden, expiresAtMs }) => ({
      ...entryFields(entry, path),
      role: roleName(entry.role),
      owner: profileDocument(owner),
      isHidden,
      expiresAt: isoTimeIfSet(expiresAtMs) ?? null,
    })),
  });
  const givenRows = given.flatMap(({ entry, path, shares, linkCount }) => [
    ...shares.map((share) => [markFolder(entry, path), profileLabel(share.grantee), roleLabel(share, isSuspended)]),
    ...(linkCount > 0
      ? [
          [
            markFolder(entry, path),
            counted(linkCount, "link"),
            entry.isPublic ? `${entry.isPartlyPublic ? "partly " : ""}public S3 bucket` : "",
          ],
        ]
      : []),
  ]);
  const receivedRows = received.map(({ entry, path, owner, isHidden, expiresAtMs }) => [
    markFolder(entry, path),
    owner?.kind === ProfileKind.TEAM ? "team folder" : profileLabel(owner),
    `${roleName(entry.role)}${untilLabel(expiresAtMs)}${isHidden ? " (hidden)" : ""}`,
  ]);
  output.line(
    given.length > 0 ? formatTable(["SHARED BY YOU", "WITH", "ROLE"], givenRows) : "You have not shared anything.",
  );
  output.line("");
  output.line(
    received.length > 0
      ? formatTable(["SHARED WITH YOU", "OWNER", "ROLE"], receivedRows)
      : "Nothing is shared with you.",
  );
}

function entryFields(entry: Entry, path: string) {
  return { path, name: entry.name, type: isFolder(entry) ? "folder" : "file", entryId: String(entry.entryId) };
}

interface Located {
  readonly entry: Entry;
  readonly path: string;
}

/** Lists the entries that the user has shared, each with its direct shares. Inherited shares are omitted. */
async function sharedByMe(session: Session): Promise<readonly (SharedEntry & Located)[]> {
  const all: (SharedEntry & Located)[] = [];
  for await (const page of pagesOf((paging) => session.shares.listSharedByMe(paging))) {
    for (const one of page.entries) {
      const entry = must(one.entry, "a row has its entry");
      // A row of the listing contains only the first few shares of its entry, so request the rest if there are more.
      const isPart = one.shareCount > one.shares.length;
      const { shares } = isPart ? await withRetries(() => session.shares.listShares({ entryId: entry.entryId })) : one;
      const path = joinPath(one.folderPath, entry.name);
      all.push({ ...one, entry, path, shares: shares.filter(({ isInherited }) => !isInherited) });
    }
  }
  return all;
}

function hidingCommand(verb: string, summary: string, isHidden: boolean): Command {
  const value = { ...remoteEntry, name: "NAME", source: isHidden ? "received" : "hidden" } as const;
  return defineCommand({
    name: `share ${verb}`,
    summary,
    arguments: {
      name: { value, isRepeated: true, help: `names in "${sharedWithMeName}" or "${teamFoldersName}", or their paths` },
    },
    examples: [`holdfast share ${verb} Trips`],
    async run({ name: typed }, { output, signal }) {
      const session = await openSession();
      const received = await receivedShares(session);
      // All names are looked up first, so that a typo changes nothing.
      const found = typed.map((word) => {
        const share =
          received.find(({ path }) => path === word || path === `/${sharedWithMeName}${word}`) ??
          received.find(({ entry }) => [`/${entry.name}`, `/${sharedWithMeName}/${entry.name}`].includes(word));
        if (share !== undefined) return share;
        throw new HoldfastError(
          "notFound",
          `"${word.slice(1)}" is not shared with you. To list your shares, run: holdfast share ls`,
        );
      });
      for (const { entry, path } of found) {
        await sendChange(session.shares.setShareHidden, { entryId: entry.entryId, isHidden }, signal);
        output.line(`${path} is ${isHidden ? "hidden. Nothing was deleted" : "shown again"}.`);
      }
      output.document({ entries: found.map(({ entry, path }) => ({ ...entryFields(entry, path), isHidden })) });
    },
  });
}

/** Hides items that were shared with the user. Hiding an item twice is not an error. */
export const shareHide = hidingCommand("hide", "hide an item that was shared with you", true);

/** Shows hidden items again. It is not an error if an item is not hidden. */
export const shareUnhide = hidingCommand("unhide", "show a hidden share again", false);
