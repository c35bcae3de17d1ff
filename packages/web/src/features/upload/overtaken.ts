import { ignoreHoldfastError, listWords } from "@holdfast/base";
import type { FileVersion } from "../../lib/addresses.ts";
import { drive } from "../../lib/rpc.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import { showToast } from "../../ui/toast-store.ts";

/** After the user has replaced a file: tells them if somebody else had replaced it since the version that they saw. */
export async function tellIfOvertaken(name: string, seen: FileVersion): Promise<void> {
  // Nothing is lost if this can't be found out: both versions are kept.
  const { versions = [] } = (await drive.listVersions({ entryId: BigInt(seen.id) }).catch(ignoreHoldfastError)) ?? {};
  const { email } = useChrome.getState();
  const authors = versions.filter(({ versionId }) => versionId > seen.versionId).map(({ authorEmail }) => authorEmail);
  // The newest is first, and who came after the user is told on their own page.
  const others = new Set(authors.slice(authors.indexOf(email) + 1).filter((author) => author !== email));
  if (others.size === 0) return;
  showToast(`${listWords([...others])} also replaced “${name}” meanwhile`, {
    detail: "Yours came later. Theirs is kept among the file’s versions.",
    isError: true,
  });
}
