/** Asks the user to confirm the requests that the server has held back, because they change who has access. */
import type { HoldfastError } from "@holdfast/base";
import { AccessConsent } from "@holdfast/proto/model/v1/model";
import { t } from "../../lib/i18n.ts";
import { openDialog } from "../../ui/overlay-store.ts";

/** Shows the server's descriptions of the changes, and calls `retry` if the user accepts them. */
export function askConsent(refusals: readonly HoldfastError[], retry: (consent: AccessConsent) => Promise<void>): void {
  const isPublishing = refusals.some(({ reason }) => reason === "Publishing");
  openDialog({
    kind: "confirm",
    title: isPublishing ? t("Make files public?") : t("Change who has access?"),
    text: t("{count, plural, one {Review this change} other {Review these # changes}} before you continue.", {
      count: refusals.length,
    }),
    items: refusals.map(({ message }) => message),
    verb: isPublishing ? t("Make public") : t("Continue"),
    ...(!isPublishing && { look: "primary" }),
    onConfirm: () => void retry(isPublishing ? AccessConsent.PUBLIC : AccessConsent.PRIVATE),
  });
}
