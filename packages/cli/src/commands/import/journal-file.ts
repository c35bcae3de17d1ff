import { hash } from "node:crypto";
import path from "node:path";
import { profileFolder } from "../../profile.ts";
import { entryAt } from "../../remote-path.ts";
import type { Session } from "../../session.ts";
import { withRetries } from "../../transfer/retry.ts";

/**
 * Returns the path of the file in which an import records its progress. `identity` names the source and the target.
 *
 * A cluster that was restored from a backup gets a new file. Otherwise, the files that the restore has lost would look as
 * if the user had deleted them, and would not be imported again.
 */
export async function journalFileOf(
  session: Session,
  identity: readonly unknown[],
  signal: AbortSignal,
): Promise<string> {
  const { account, clusterId } = await withRetries(() => session.account.whoAmI({}), signal);
  // The tag of every folder names the cluster's last restore. See `holdfast.model.v1.Entry.tag`.
  const epoch = /-e\w+/.exec((await entryAt(session, "/")).tag)?.[0];
  const name = hash("sha256", JSON.stringify([clusterId, epoch, account?.userId, ...identity].map(String)));
  return path.join(profileFolder() ?? ".", "imports", `${name.slice(0, 32)}.sqlite`);
}
