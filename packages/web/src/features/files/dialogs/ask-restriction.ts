import { explainFailure } from "../../../lib/failure.ts";
import { t } from "../../../lib/i18n.ts";
import { randomHex } from "../../../lib/random.ts";
import { openDialog } from "../../../ui/overlay-store.ts";
import { showToast } from "../../../ui/toast-store.ts";
import { entriesOf } from "../drive-store.ts";
import { may } from "../permissions.ts";

/** Asks a manager whether a new folder should stay restricted, if it has taken the path of a restricted folder. */
export function askAboutRestriction(folderId: number): void {
  const [folder] = entriesOf([folderId]);
  if (folder?.isRestricted !== true || !may("share", folderId)) return;
  openDialog({
    kind: "confirm",
    title: t("Keep “{name}” restricted?", { name: folder.name }),
    text: t(
      "A restricted folder used to be here, and apps may still send its files to this path. The new folder is therefore hidden from everyone except managers.",
    ),
    verb: t("Remove restriction"),
    cancelVerb: t("Keep restricted"),
    onConfirm: () =>
      void removeRestriction(folderId).catch((error: unknown) =>
        showToast(t("The restriction could not be removed"), { detail: explainFailure(error).title, isError: true }),
      ),
  });
}

async function removeRestriction(folderId: number): Promise<void> {
  const { shares } = await import("../../../lib/share-client.ts");
  await shares.setRestriction({ requestId: randomHex(), entryId: BigInt(folderId), isOn: false });
}
