import { formatBytes, HoldfastError, roleName, roles } from "@holdfast/base";
import type { TransferOffer } from "@holdfast/proto/master/v1/teams";
import { AccessConsent, Role } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../../command.ts";
import { formatTable, formatTime, isoTime } from "../../output.ts";
import { entryAt, remoteEntry } from "../../remote-path.ts";
import { openSession, type Session } from "../../session.ts";
import { confirm } from "../../terminal.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, oneOf } from "../../values.ts";
import { consentOption, sendConfirmed } from "../consent.ts";
import { findNamed, profileDocument, profileLabel } from "./share-words.ts";

const offerArgument = {
  offer: { value: anyText("OFFER"), help: 'an id or a name from "holdfast share offers"' },
} as const;

export const shareTransfer = defineCommand({
  name: "share transfer",
  summary: "transfer ownership of a file or folder",
  details:
    'The new owner has 14 days to accept with "share accept". A transfer to a team folder that you manage takes effect immediately. Versions, shares and links are kept. Unless you remain a manager, the links that you created stop working until the new owner takes them over. People who had access through a parent folder lose that access.',
  arguments: {
    path: { value: remoteEntry, help: "a file or folder that you own" },
    to: {
      value: anyText("TO", "grantee"),
      help: "the new owner's e-mail address, or the name of one of your team folders",
    },
  },
  options: {
    keep: {
      value: oneOf("none", "viewer", "commenter", "editor", "manager"),
      default: "editor",
      help: "the role that you keep",
    },
    yes: consentOption,
  },
  examples: ["holdfast share transfer /Trips jonna@example.org", "holdfast share transfer /Logos Design --keep none"],
  async run({ path, to, keep, yes }, context) {
    const { output, terminal } = context;
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    if (terminal.isInteractive && !yes)
      await confirm(terminal, `Transfer ${path} to ${to}? Only the new owner can transfer it back.`);
    const keptRole: Role = keep === "none" ? Role.UNSPECIFIED : roles[keep];
    const offer = { entryId, receiverName: to, keptRole };
    const { name } = await sendConfirmed(
      session.teams.offerTransfer,
      offer,
      { ...context, yes },
      AccessConsent.PRIVATE,
    );
    // The response has a name only if the transfer took effect immediately. Otherwise, an offer was created.
    const isOffered = name === "";
    output.document({ path, entryId: String(entryId), to, keep, state: isOffered ? "offered" : "transferred" });
    output.line(
      isOffered
        ? `${path} was offered to ${to}. You remain the owner until they accept.`
        : `${path} now belongs to ${to}, under the name "${name}".`,
    );
  },
});

export const shareOffers = defineCommand({
  name: "share offers",
  summary: "list pending ownership transfers",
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
    output.line(rows.length === 0 ? "No offers." : formatTable(["ID", "NAME", "SIZE", "FROM", "TO", "EXPIRES"], rows));
  },
});

export const shareAccept = defineCommand({
  name: "share accept",
  summary: "accept ownership of an item that was offered to you",
  arguments: offerArgument,
  options: { yes: consentOption },
  examples: ["holdfast share accept Trips"],
  async run({ yes, ...given }, context) {
    const { output } = context;
    const session = await openSession();
    const offer = await findOffer(session, given.offer);
    const { name } = await sendConfirmed(
      session.teams.acceptTransfer,
      { entryId: offer.entryId },
      { ...context, yes },
      AccessConsent.PRIVATE,
    );
    output.document({ ...offerDocument(offer), name });
    output.line(`"${name}" now belongs to ${profileLabel(offer.receiver)}.`);
  },
});

export const shareDecline = defineCommand({
  name: "share decline",
  summary: "decline an ownership transfer, or withdraw your own offer",
  arguments: offerArgument,
  examples: ["holdfast share decline Trips"],
  async run(given, { output }) {
    const session = await openSession();
    const offer = await findOffer(session, given.offer);
    await sendChange(session.teams.endTransferOffer, { entryId: offer.entryId });
    output.document(offerDocument(offer));
    output.line(`The transfer of "${offer.name}" was cancelled.`);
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
  throw new HoldfastError(
    "precondition",
    `Several offers are named "${word}". Specify the id from "holdfast share offers" instead.`,
  );
}
