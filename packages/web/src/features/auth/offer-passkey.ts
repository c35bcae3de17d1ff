import { tryStorage } from "../../lib/browser-storage.ts";
import { t } from "../../lib/i18n.ts";
import { passkeyObstacle } from "../../lib/passkeys.ts";
import { showToast } from "../../ui/toast-store.ts";

const offeredKey = "holdfast.passkey-offered";

/**
 * Suggests adding a passkey, once per browser. If `localStorage` is unavailable, the suggestion is skipped, because it
 * would otherwise appear at every sign-in.
 */
export function offerPasskey(open: (page: "/security") => void): void {
  if (passkeyObstacle() !== undefined || tryStorage(() => localStorage.getItem(offeredKey)) !== null) return;
  tryStorage(() => localStorage.setItem(offeredKey, "1"));
  showToast(t("Sign in without a password"), {
    detail: t("Use your fingerprint, face or PIN instead."),
    action: { label: t("Add a passkey"), onSelect: () => open("/security") },
  });
}
