import { tryStorage } from "../../lib/browser-storage.ts";
import { passkeyObstacle } from "../../lib/passkeys.ts";
import { showToast } from "../../ui/toast-store.ts";

const offeredKey = "holdfast.passkey-offered";

/** After the first sign-in with a password in this browser: says that a passkey is easier. */
export function offerPasskey(open: (page: "/security") => void): void {
  if (passkeyObstacle() !== undefined || tryStorage(() => localStorage.getItem(offeredKey)) !== null) return;
  tryStorage(() => localStorage.setItem(offeredKey, "1"));
  showToast("Skip the password", {
    detail: "Use fingerprint, face or PIN.",
    action: { label: "Add a passkey", onSelect: () => open("/security") },
  });
}
