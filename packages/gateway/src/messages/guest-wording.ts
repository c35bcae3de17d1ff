/**
 * The wording of the e-mails that reach people outside the organisation before they have signed in. These e-mails
 * contain no file names, display names or other text that a user can choose, so that they are useless for spam.
 */
import { phrase } from "@holdfast/base";
import type { Language } from "@holdfast/i18n";
import { email, expiryLines, type Wording } from "./wording.ts";

/** Returns the e-mail that invites a guest. `invitedBy` is the e-mail address of the user who shared the item. */
export function guestInvitationMessage(
  {
    invitedBy,
    isFolder,
    link,
    ...share
  }: {
    readonly invitedBy: string;
    readonly isFolder: boolean;
    readonly link: string;
    readonly expiresAtMs?: bigint | undefined;
  },
  language: Language,
): Wording {
  const subject = isFolder
    ? phrase("{invitedBy} shared a folder with you", { invitedBy })
    : phrase("{invitedBy} shared a file with you", { invitedBy });
  return email("Invitation", language, subject, [
    phrase("{invitedBy} has invited you to Holdfast as a guest. Open this link to see what they shared with you:", {
      invitedBy,
    }),
    { label: phrase("Accept the invitation"), url: link },
    ...expiryLines(share, language),
    phrase(
      "You do not need a password. When you open the link, you can request a sign-in code for this e-mail address. If you were not expecting this invitation, you can ignore this e-mail.",
    ),
  ]);
}

/** Returns the e-mail that delivers a guest's sign-in code. */
export function guestCodeMessage(digits: string, language: Language): Wording {
  const code = `${digits.slice(0, 3)} ${digits.slice(3)}`;
  return email("Sign-in code", language, phrase("{code} is your Holdfast sign-in code", { code }), [
    phrase("{code} is your Holdfast sign-in code. It expires in 5 minutes.", { code }),
    phrase("Do not share this code with anyone. If you did not request it, you can ignore this e-mail."),
  ]);
}
