import { tryStorage } from "../../lib/browser-storage.ts";
import { passkeyObstacle } from "../../lib/passkeys.ts";
import { showToast } from "../../ui/toast-store.ts";

const offeredKey = "holdfast.passkey-offered";

/** Suggests adding a passkey, once per browser. Without storage it would repeat at every sign-in, so it is skipped. */
export function offerPasskey(open: (page: "/security") => void): void {
  if (passkeyObstacle() !== undefined || tryStorage(() => localStorage.getItem(offeredKey)) !== null) return;
  tryStorage(() => localStorage.setItem(offeredKey, "1"));
  showToast("Skip the password", {
    detail: "Use fingerprint, face or PIN.",
    action: { label: "Add a passkey", onSelect: () => open("/security") },
  });
}
