import { must } from "@holdfast/base";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { CommandContext } from "../command.ts";
import { filledSharedWithMe, joinPath, sharedWithMePath } from "../remote-path.ts";
import type { Session } from "../session.ts";
import { withRetries } from "./retry.ts";

/**
 * Tells the user which team folders and shares a download of "/" does not include. They have other owners, so they are
 * not part of the user's root folder. A share is not reported if the user has also named it explicitly. `isStdoutTaken`
 * is true if the download itself goes to standard output.
 */
export async function reportSkippedShares(
  session: Session,
  { remotes, isStdoutTaken = false }: { readonly remotes: readonly string[]; readonly isStdoutTaken?: boolean },
  { output, signal }: CommandContext,
): Promise<void> {
  if (!remotes.includes("/") || remotes.includes(sharedWithMePath)) return;
  if ((await filledSharedWithMe(session)).length === 0) return;
  const { shares } = await withRetries(() => session.shares.listSharedWithMe({}, { signal }), signal);
  const skipped = shares
    .filter(({ isHidden }) => !isHidden)
    .map(({ entry, owner }) => ({
      path: joinPath(sharedWithMePath, must(entry, "a share has its entry").name),
      reason: owner?.kind === ProfileKind.TEAM ? "teamFolder" : "sharedWithMe",
    }))
    .filter(({ path }) => !remotes.includes(path));
  if (output.isJson && !isStdoutTaken)
    return skipped.forEach((one) => output.record({ messageType: "skipped", ...one }));
  for (const { path, reason } of skipped)
    output.note(`skipped: ${path} (${reason === "teamFolder" ? "team folder" : "shared with you"})`);
  if (skipped.length > 0)
    output.note(
      `"/" contains only your own files. To download these too, run: holdfast get -r "${sharedWithMePath}" FOLDER`,
    );
}
