import { sharedWithMeName, teamFoldersId } from "@holdfast/base";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { CommandContext } from "../command.ts";
import { filledVirtualFolders, receivedShares, splitPath } from "../remote-path.ts";
import type { Session } from "../session.ts";

/**
 * Tells the user which team folders and shares a download of "/" does not include. They have other owners, so they are
 * not part of the user's root folder. A download of "Shared with me" does not include team folders either. A share is
 * not reported if the user has also named it or its folder. `isStdoutTaken` is true if the download itself goes to standard output.
 */
export async function reportSkippedShares(
  session: Session,
  { remotes, isStdoutTaken = false }: { readonly remotes: readonly string[]; readonly isStdoutTaken?: boolean },
  { output }: CommandContext,
): Promise<void> {
  const isRoot = remotes.includes("/");
  if (!isRoot && !remotes.includes(`/${sharedWithMeName}`)) return;
  if ((await filledVirtualFolders(session)).length === 0) return;
  const skipped = (await receivedShares(session))
    .filter(({ entry, isHidden }) => !isHidden && (isRoot || entry.parentId === BigInt(teamFoldersId)))
    .filter(({ path }) => !remotes.includes(path) && !remotes.includes(splitPath(path).folder))
    .map(({ path, owner }) => ({ path, reason: owner?.kind === ProfileKind.TEAM ? "teamFolder" : "sharedWithMe" }));
  if (output.isJson && !isStdoutTaken)
    return skipped.forEach((one) => output.record({ messageType: "skipped", ...one }));
  for (const { path, reason } of skipped)
    output.note(`skipped: ${path} (${reason === "teamFolder" ? "team folder" : "shared with you"})`);
  if (skipped.length === 0) return;
  const folders = [...new Set(skipped.map(({ path }) => `"${splitPath(path).folder}"`))].toSorted().join(" ");
  const cause = isRoot ? '"/" contains only your own files.' : `"/${sharedWithMeName}" does not contain team folders.`;
  output.note(`${cause} To download these too, run: holdfast get -r ${folders} FOLDER`);
}
