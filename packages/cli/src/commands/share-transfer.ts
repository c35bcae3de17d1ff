import { formatBytes, HoldfastError, roleName, roles } from "@holdfast/base";
import type { TransferOffer } from "@holdfast/proto/master/v1/teams";
import { Role } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { formatTable, formatTime, isoTime } from "../output.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { confirm } from "../terminal.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { anyText, oneOf, yesOption } from "../values.ts";
import { findNamed, profileDocument, profileLabel } from "./share-words.ts";

const offerArgument = {
  offer: { value: anyText("OFFER"), help: 'an id or a name from "holdfast share offers"' },
} as const;

export const shareTransfer = defineCommand({
  name: "share transfer",
  summary: "give a folder or file to another owner",
  details:
    'The receiver has 14 days for "share accept". A team folder that you manage gets it at once. Versions, shares and links stay, but your own links stop until the new owner takes them over, unless you remain a manager. People who had access through a folder above it lose that access.',
  arguments: {
    path: { value: remoteEntry, help: "a folder or a file of yours" },
    to: { value: anyText("TO", "grantee"), help: "an e-mail address, or the name of a team folder of yours" },
  },
  options: {
    keep: { value: oneOf("none", "viewer", "editor", "manager"), default: "editor", help: "the role that you keep" },
    yes: yesOption,
  },
  examples: ["holdfast share transfer /Trips jonna@example.org", "holdfast share transfer /Logos Design --keep none"],
  async run({ path, to, keep, yes }, { output, terminal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    if (terminal.isInteractive && !yes)
      await confirm(terminal, `Really give ${path} to ${to}? Only the new owner can give it back.`);
    const keptRole: Role = keep === "none" ? Role.UNSPECIFIED : roles[keep];
    const { name } = await sendChange(session.teams.offerTransfer, { entryId, receiverName: to, keptRole });
    // The answer has the entry's new name only if the transfer needed no acceptance.
    const isOffered = name === "";
    output.document({ path, entryId: String(entryId), to, keep, state: isOffered ? "offered" : "transferred" });
    output.line(
      isOffered
        ? `${path} is offered to ${to}. It stays yours until they accept it.`
        : `${path} belongs to ${to} now, as "${name}".`,
    );
  },
});

export const shareOffers = defineCommand({
  name: "share offers",
  summary: "list what waits for a new owner to accept it",
  examples: ["holdfast share offers"],
  async run(_given, { output }) {
    const session = await openSession();
    const { offers } = await withRetries(() => session.teams.listTransferOffers({}));
    output.document({ offers: offers.map(offerDocument) });
    const rows = offers.map(({ entryId, name, sizeBytes, offeredBy, receiver, expiresAtMs }) => [
      Number(entryId),
      name,
      formatBytes(Number(sizeBytes)),
      profileLabel(offeredBy),
      profileLabel(receiver),
      formatTime(expiresAtMs),
    ]);
    output.line(rows.length === 0 ? "No offers." : formatTable(["ID", "NAME", "SIZE", "FROM", "TO", "UNTIL"], rows));
  },
});

export const shareAccept = defineCommand({
  name: "share accept",
  summary: "become the owner of what was offered to you",
  arguments: offerArgument,
  examples: ["holdfast share accept Trips"],
  async run(given, { output }) {
    const session = await openSession();
    const offer = await findOffer(session, given.offer);
    const { name } = await sendChange(session.teams.acceptTransfer, { entryId: offer.entryId });
    output.document({ ...offerDocument(offer), name });
    output.line(`"${name}" belongs to ${profileLabel(offer.receiver)} now.`);
  },
});

export const shareDecline = defineCommand({
  name: "share decline",
  aliases: ["share withdraw"],
  summary: "decline an offer, or withdraw one of yours",
  arguments: offerArgument,
  examples: ["holdfast share decline Trips"],
  async run(given, { output }) {
    const session = await openSession();
    const offer = await findOffer(session, given.offer);
    await sendChange(session.teams.endTransferOffer, { entryId: offer.entryId });
    output.document(offerDocument(offer));
    output.line(`"${offer.name}" stays with its owner.`);
  },
});

function offerDocument(offer: TransferOffer) {
  const { name, sizeBytes, fileCount, isIncoming, keptRole } = offer;
  return {
    entryId: String(offer.entryId),
    name,
    sizeBytes,
    fileCount,
    isIncoming,
    from: profileDocument(offer.offeredBy),
    to: profileDocument(offer.receiver),
    keep: keptRole === Role.UNSPECIFIED ? "none" : roleName(keptRole),
    expiresAt: isoTime(offer.expiresAtMs),
  };
}

/** Finds an offer by id or name. Errors: `notFound`, or `precondition` if several offers have the name. */
async function findOffer(session: Session, word: string): Promise<TransferOffer> {
  const { offers } = await withRetries(() => session.teams.listTransferOffers({}));
  const byId = offers.find(({ entryId }) => String(entryId) === word);
  if (byId !== undefined) return byId;
  const named = findNamed(offers, word, "There is no offer");
  if (offers.filter(({ name }) => name.toLowerCase() === named.name.toLowerCase()).length === 1) return named;
  throw new HoldfastError("precondition", `Several offers are named "${word}". Name one by its id.`);
}
