import { create } from "@bufbuild/protobuf";
import { accountClient, dayMs } from "@holdfast/base";
import { ListGuestsRequestSchema } from "@holdfast/proto/master/v1/guests";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { GuestAdminService, GuestService } from "@holdfast/proto/sharing/v1/guests";
import type { SetSharesRequest } from "@holdfast/proto/sharing/v1/sharing";
import { guestInvitationMessage } from "../../messages/guest-wording.ts";
import type { Call, Handlers } from "../call.ts";
import { signedIn } from "./session-service.ts";

/** How long an invitation that could not be sent stays in the outbox. The invitation itself does not expire. */
const invitationKeptMs = 7 * dayMs;

/** Handles the sign-in of guests, and the preview of an invitation. */
export const guestHandlers: Handlers<typeof GuestService> = {
  requestGuestCode: {
    requires: "nobody",
    async handle({ email, keepSignedIn }, { gateway, scope, info: { ip, userAgent, deviceToken }, language }) {
      const request = { email, keepSignedIn, ip, client: userAgent, deviceToken, language };
      return { ticket: await gateway.guestSignIn.requestCode(request, scope) };
    },
  },
  signInAsGuest: {
    requires: "nobody",
    async handle({ email, ticket, code }, call) {
      const { ip, userAgent, deviceToken } = call.info;
      const proof = { email, ticket, code, ip, client: userAgent, deviceToken };
      await signedIn(call, await call.gateway.guestSignIn.signIn(proof, call.scope));
    },
  },
  previewInvitation: {
    requires: "writeAll",
    async handle(request, { query, gateway }) {
      const { outsideEmails, newEmails, isOff } = await query("previewInvitation", request);
      return { outsideEmails, newEmails, isOff, canSendEmails: await gateway.messages.isSet("email") };
    },
  },
};

/** Handles the administration of guests. */
export const guestAdminHandlers: Handlers<typeof GuestAdminService> = {
  listGuests: {
    requires: "administrator",
    async handle(_request, { gateway, scope }) {
      const { guests, isOff } = await gateway.masters.queries.listGuests(create(ListGuestsRequestSchema), scope);
      return { guests, isOff, canSendEmails: await gateway.messages.isSet("email") };
    },
  },
  setGuestPolicy: {
    // Turning guest access on gives access back to everybody who was locked out.
    requires: ({ isOff }) => (isOff ? "administrator" : "confirmedAdministrator"),
    handle: (request, { execute }) => execute("setGuestPolicy", request),
  },
};

/** Handles a `SetShares` request that has `guestEmails`, and sends the invitations. */
export async function inviteGuests(request: SetSharesRequest, { gateway, caller, requester, query, language }: Call) {
  const { entry } = await query("getEntry", { entryId: request.entryId });
  const isKeptInOutbox = !(await gateway.messages.isSet("email"));
  // The client's request id is not used. The masters would answer a repeated id with the stored outcome, so a client
  // could have the e-mails sent again and again without their being counted.
  const { outcome } = await requester.withNewId(gateway.random).execute("inviteGuests", request);
  const invitedEmails = outcome?.invitedEmails ?? [];
  const isFolder = entry?.kind === EntryKind.FOLDER;
  const itemPath = isFolder ? `/f/${request.entryId}` : `/shared?preview=${request.entryId}`;
  const next = request.selectionId === undefined ? itemPath : "/shared";
  for (const to of invitedEmails) {
    // The address is in the fragment, so that it does not appear in the logs of proxies.
    const link = `${gateway.config.pageUrl}/guest?next=${encodeURIComponent(next)}#${encodeURIComponent(to)}`;
    const wording = guestInvitationMessage(
      { invitedBy: caller.email, isFolder, link, expiresAtMs: request.expiresAtMs },
      language,
    );
    const expiresAtMs = gateway.clock.wallMs() + invitationKeptMs;
    gateway.messages.send({ ...wording, to, expiresAtMs }, accountClient(caller.userId));
  }
  const keptShares = outcome?.keptShares ?? [];
  return { invitedEmails, keptShares, isKeptInOutbox: isKeptInOutbox && invitedEmails.length > 0 };
}
