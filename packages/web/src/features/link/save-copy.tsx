import { CopyPlus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { appPath } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { postJson } from "../../lib/post-json.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { showToast } from "../../ui/toast-store.ts";

async function saveCopy(id: number): Promise<void> {
  const { name } = (await postJson(`save/${id}`, {})) as { readonly name: string };
  const action = { label: t("Open My files"), onSelect: () => location.assign(appPath) };
  showToast(t("Saved a copy as “{name}” in My files", { name }), { action });
}

/** Copies a file or folder of the link into the account that the visitor is signed in to. */
export function SaveCopyButton({ id }: { readonly id: number }): ReactNode {
  const [isSaving, setSaving] = useState(false);
  const save = () => {
    setSaving(true);
    void saveCopy(id)
      .catch(showFailure)
      .finally(() => setSaving(false));
  };
  return (
    <Button size="large" aria-busy={isSaving} onClick={() => isSaving || save()}>
      <CopyPlus size={20} strokeWidth={1.75} aria-hidden />
      {t("Save a copy")}
    </Button>
  );
}
