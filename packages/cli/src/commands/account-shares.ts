/** What `user disable` and `user remove` do about the shares and links of the account. */
import { listWords } from "@holdfast/base";
import type { AccountShares } from "@holdfast/proto/master/v1/shares";
import type { User } from "@holdfast/proto/master/v1/users";
import type { CommandContext } from "../command.ts";
import { toHoldfastError } from "../exit-code.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { oneOf } from "../values.ts";
import { profileLabel } from "./share-words.ts";

/** The option of both commands. */
export const sharesOption = {
  value: oneOf("keep", "end"),
  help: "what becomes of the shares and links of its own files; a terminal asks, elsewhere they are kept",
} as const;

/** Undefined if the cluster can't tell. */
export async function accountSharesOf(session: Session, { userId }: User): Promise<AccountShares | undefined> {
  return (await withRetries(() => session.teamAdmin.getAccountShares({ userId }))).shares;
}

/** Sentences about what others would miss without an account; none if nothing. */
export function describeShares({ email }: User, shares: AccountShares | undefined): readonly string[] {
  if (shares === undefined) return [];
  const { entryCount, linkCount, grantees, granteeCount, soleTeamFolders } = shares;
  const others = granteeCount > grantees.length ? [`${granteeCount - grantees.length} more`] : [];
  const ways = [
    granteeCount > 0 && `with ${listWords([...grantees.map((one) => profileLabel(one)), ...others])}`,
    linkCount > 0 && `by ${linkCount === 1 ? "1 link" : `${linkCount} links`}`,
  ];
  const what = entryCount === 1 ? "1 file or folder" : `${entryCount} files and folders`;
  const teams = listWords(soleTeamFolders.map(({ name }) => name));
  return [
    ...(entryCount === 0 ? [] : [`${email} shares ${what} ${ways.filter(Boolean).join(" or ")}.`]),
    ...(teams === "" ? [] : [`Nobody else manages ${teams}. Without this account, use "holdfast team appoint".`]),
  ];
}

/** Shows what the account shares. Returns whether that is to end. */
export async function askAboutShares(
  session: Session,
  user: User,
  given: { readonly shares: "keep" | "end" | undefined; readonly yes?: boolean },
  { output, terminal }: CommandContext,
): Promise<boolean> {
  // Keeping somebody out must not depend on this, for example during an upgrade.
  const shares = await accountSharesOf(session, user).catch((error: unknown) => {
    output.note(`What ${user.email} shares is unknown. ${toHoldfastError(error).message}`);
    return undefined;
  });
  for (const sentence of describeShares(user, shares)) output.note(sentence);
  if (given.shares !== undefined || (shares?.entryCount ?? 0) === 0) return given.shares === "end";
  if (terminal.isInteractive && given.yes !== true)
    return /^y(es)?$/i.test((await terminal.ask("End these shares and links permanently? [y/N] ")).trim());
  output.note("These are kept; --shares end would end them.");
  return false;
}
