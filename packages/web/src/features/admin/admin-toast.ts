import { showToast } from "../../ui/toast-store.ts";

/** Shows a toast that is marked as English, because the rest of the page may be in another language. */
export const showAdminToast: typeof showToast = (text, options) => showToast(text, { ...options, lang: "en" });
