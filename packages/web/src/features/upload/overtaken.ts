import { ignoreHoldfastError, listWords } from "@holdfast/base";
import type { FileVersion } from "../../lib/addresses.ts";
import { drive } from "../../lib/rpc.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import { showToast } from "../../ui/toast-store.ts";

/**
 * Call this after the user has replaced a file. It warns them if somebody else had replaced it since the version that
 * they saw.
 */
export async function tellIfOvertaken(name: string, seen: FileVersion): Promise<void> {
  // A failure only skips the warning. Nothing is lost, because both versions are kept.
  const { versions = [] } = (await drive.listVersions({ entryId: BigInt(seen.id) }).catch(ignoreHoldfastError)) ?? {};
  const { email } = useChrome.getState();
  const authors = versions.filter(({ versionId }) => versionId > seen.versionId).map(({ authorEmail }) => authorEmail);
  // Versions are listed newest first. Authors who came after the user are left out, because they get their own warning.
  const others = new Set(authors.slice(authors.indexOf(email) + 1).filter((author) => author !== email));
  if (others.size === 0) return;
  showToast(`${listWords([...others])} also replaced “${name}” meanwhile`, {
    detail: "Yours came later. Theirs is kept among the file’s versions.",
    isError: true,
  });
}
