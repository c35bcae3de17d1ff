import { counted, emailKey, errorMessageOf, isHoldfastError } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../../exit-code.ts";
import { formatTime, isoTimeIfSet, type Output } from "../../output.ts";
import { openSession, type Session } from "../../session.ts";
import { sendChange } from "../../transfer/retry.ts";
import { anyText, commaList, optionalBigInt } from "../../values.ts";
import { findGroup } from "../sharing/group.ts";
import { convertGuestOption } from "./account.ts";
import { quotaOption, warnIfLoopback } from "./user.ts";

/** The options for the account that an invitation creates. */
export const invitationOptions = {
  name: { value: anyText("NAME"), help: "the user's name" },
  admin: { help: "make the user an administrator" },
  quota: quotaOption,
} as const;

export const userInvite = defineCommand({
  name: "user invite",
  summary: "invite users with a link to choose their own password",
  details:
    "An open invitation is renewed, and keeps the name, role and quota that you do not give. With several addresses, --json prints one line for each. If some are refused, the others are still invited, and the command exits with code 8.",
  arguments: {
    email: { value: anyText(), isRepeated: true, help: "the e-mail addresses that the users sign in with" },
  },
  options: {
    group: { value: anyText("GROUP", "group"), help: "an existing group to add the users to" },
    ...invitationOptions,
    convertGuest: convertGuestOption,
  },
  examples: [
    'holdfast user invite ada@example.org --name "Ada Byron" --quota 50GB',
    "holdfast user invite bo@example.org cy@example.org --group Staff",
  ],
  async run(given, { output }) {
    // A second invitation to the same address would invalidate the first link.
    const emails = [...new Map(given.email.flatMap(commaList).map((email) => [emailKey(email), email])).values()];
    if (emails.length === 0) throw new UsageError("EMAIL is missing. For details, run: holdfast help user invite");
    if (emails.length > 1 && given.name !== undefined) throw new UsageError("--name requires a single address.");
    const session = await openSession();
    const group = given.group === undefined ? undefined : await findGroup(session, given.group);
    if (group?.isFromProvider === true)
      throw new UsageError(`The members of ${group.name} are managed by single sign-on or the directory.`);
    const failures: { email: string; message: string }[] = [];
    for (const email of emails) {
      const userId = await sendInvitation(session, { ...given, email }, output).catch((thrown: unknown) => {
        if (emails.length === 1 || !isHoldfastError(thrown, "nameTaken", "invalidArgument")) throw thrown;
        failures.push({ email, message: errorMessageOf(thrown) });
        output.note(`Could not invite ${email}. ${errorMessageOf(thrown)}`);
        return undefined;
      });
      if (userId !== undefined && group !== undefined)
        await sendChange(session.teamAdmin.changeGroupMembers, { groupId: group.groupId, addedIds: [userId] });
    }
    if (group !== undefined) output.line(`Added ${counted(emails.length - failures.length, "user")} to ${group.name}.`);
    if (failures.length > 0)
      throw new ExitSignal(exitCodes.partial, `${counted(failures.length, "user")} could not be invited.`, {
        failures,
      });
  },
});

interface Invitation {
  readonly email: string;
  readonly name?: string | undefined;
  readonly admin: boolean;
  readonly quota?: number | undefined;
  readonly convertGuest: boolean;
}

/** Invites a user, prints the invitation link, and returns the user's id. */
export async function sendInvitation(session: Session, invitation: Invitation, output: Output): Promise<bigint> {
  const { email, name = "", admin, quota = 0, convertGuest } = invitation;
  const { userId, link, expiresAtMs, isSent } = await session.admin.inviteUser({
    email,
    name,
    isAdmin: admin,
    quotaBytes: BigInt(quota),
    convertsGuest: convertGuest,
    pageUrl: session.profile.server,
  });
  // An open invitation keeps the values that the request leaves empty.
  if (invitation.name === "" || invitation.quota === 0)
    await session.admin.changeUser({ userId, name: invitation.name, quotaBytes: optionalBigInt(invitation.quota) });
  output.document({ email, userId, link, expiresAt: isoTimeIfSet(expiresAtMs), isSent });
  const next = isSent ? "This link is being sent to them by e-mail" : "Send them this link";
  output.line(`Invited ${email}. ${next}. It can be used once, and expires on ${formatTime(expiresAtMs)}:\n${link}`);
  warnIfLoopback(link, email, output);
  return userId;
}
