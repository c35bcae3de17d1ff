/** What `user disable` and `user remove` do about the shares and links of the account. */
import { counted, listWords } from "@holdfast/base";
import type { AccountShares } from "@holdfast/proto/master/v1/shares";
import type { User } from "@holdfast/proto/master/v1/users";
import type { CommandContext } from "../command.ts";
import { toHoldfastError } from "../exit-code.ts";
import type { Session } from "../session.ts";
import { askYesOrNo } from "../terminal.ts";
import { withRetries } from "../transfer/retry.ts";
import { oneOf } from "../values.ts";
import { profileLabel } from "./share-words.ts";

/** The `--shares` option of `user disable` and `user remove`. */
export const sharesOption = {
  value: oneOf("keep", "end"),
  help: "what becomes of the shares and links of its own files; a terminal asks, elsewhere they are kept",
} as const;

/** Requests a summary of what an account shares. Returns undefined if the server's answer lacks one. */
export async function accountSharesOf(session: Session, { userId }: User): Promise<AccountShares | undefined> {
  return (await withRetries(() => session.teamAdmin.getAccountShares({ userId }))).shares;
}

/** Describes what other people would lose access to without this account. The list is empty if there is nothing. */
export function describeShares({ email }: User, shares: AccountShares | undefined): readonly string[] {
  if (shares === undefined) return [];
  const { entryCount, linkCount, grantees, granteeCount, soleTeamFolders } = shares;
  const others = granteeCount > grantees.length ? [`${granteeCount - grantees.length} more`] : [];
  const ways = [
    granteeCount > 0 && `with ${listWords([...grantees.map(profileLabel), ...others])}`,
    linkCount > 0 && `by ${counted(linkCount, "link")}`,
  ];
  const what = entryCount === 1 ? "1 file or folder" : `${entryCount} files and folders`;
  const teams = listWords(soleTeamFolders.map(({ name }) => name));
  return [
    ...(entryCount === 0 ? [] : [`${email} shares ${what} ${ways.filter(Boolean).join(" or ")}.`]),
    ...(teams === "" ? [] : [`Nobody else manages ${teams}. Without this account, use "holdfast team appoint".`]),
  ];
}

/** Shows what the account shares, and returns whether those shares and links should be revoked. */
export async function askAboutShares(
  session: Session,
  user: User,
  given: { readonly shares: "keep" | "end" | undefined; readonly yes?: boolean },
  { output, terminal }: CommandContext,
): Promise<boolean> {
  // Disabling an account must work even when this request fails, for example during an upgrade.
  const shares = await accountSharesOf(session, user).catch((error: unknown) => {
    output.note(`What ${user.email} shares is unknown. ${toHoldfastError(error).message}`);
    return undefined;
  });
  for (const sentence of describeShares(user, shares)) output.note(sentence);
  if (given.shares !== undefined || (shares?.entryCount ?? 0) === 0) return given.shares === "end";
  if (terminal.isInteractive && given.yes !== true)
    return askYesOrNo(terminal, "End these shares and links permanently?");
  output.note("These are kept; --shares end would end them.");
  return false;
}
