/** Keeps items that are not encrypted out of vaults, including those that this page has never opened. */
import { HoldfastError, ignoringKinds } from "@holdfast/base";
import { t } from "../../../lib/i18n.ts";
import { storedDrive } from "../../../lib/rpc.ts";
import { after } from "../../../lib/time.ts";
import { entriesOf, isEncrypted, useDrive } from "../drive-store.ts";
import { isVaultMark, noParentId } from "../model/entry.ts";
import { vaultOf } from "./unlocked-vaults.ts";

/** An action on many items asks about their destination only once. */
const rememberedMs = 5000;
const answers = new Map<number, Promise<boolean>>();

/** Refuses a vault, or one of its stored folders, as the destination of plain data. Errors: precondition, unavailable. */
export async function requirePlainFolder(folderId: number): Promise<void> {
  if (folderId === noParentId || !(await belongsToVault(folderId))) return;
  throw new HoldfastError(
    "precondition",
    vaultOf(folderId) === undefined
      ? t("The destination is an encrypted folder. Open it, unlock it and upload the files there.")
      : t("The server can’t encrypt items. To put them into an encrypted folder, download them and upload them there."),
  );
}

/** Refuses a vault as the folder of a file request, whose visitors cannot see that it is one. Errors: as above. */
export async function requireRequestable(folderId: number): Promise<void> {
  if (await belongsToVault(folderId))
    throw new HoldfastError(
      "precondition",
      t("An encrypted folder can’t receive files through an upload-only link, because they would not be encrypted."),
    );
}

async function belongsToVault(folderId: number): Promise<boolean> {
  if (isEncrypted(folderId)) return true;
  const { folders, ancestors } = useDrive.getState();
  const firstPage = folders.get(folderId)?.pages.get(0);
  const path = entriesOf([...(ancestors.get(folderId) ?? []), folderId]);
  if (firstPage?.isStale === false && !path.some(isDataFolder)) return entriesOf(firstPage.ids).some(isVaultMark);
  const known = answers.get(folderId);
  if (known !== undefined) return known;
  const answer = askServer(BigInt(folderId));
  answers.set(folderId, answer);
  const forget = () => void answers.delete(folderId);
  answer.then(() => after(rememberedMs, forget), forget);
  return answer;
}

async function askServer(folderId: bigint): Promise<boolean> {
  // The visitors of a file request may not list its folder.
  const list = (id: bigint) => storedDrive.listFolder({ folderId: id }).catch(ignoringKinds("denied", "notFound"));
  const { entries = [], ancestors = [], folder } = (await list(folderId)) ?? {};
  if (entries.some(isVaultMark)) return true;
  for (const { parentId } of [...ancestors, folder ?? []].flat().filter(isDataFolder))
    if (parentId !== 0n && (await list(parentId))?.entries.some(isVaultMark)) return true;
  return false;
}

/** A vault stores everything that is encrypted below a folder with this name. */
function isDataFolder({ name }: { readonly name: string }): boolean {
  return name === "d";
}
