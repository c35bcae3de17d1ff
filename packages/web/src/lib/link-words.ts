/** Describes the status and usage of public links, for the users who manage them and for administrators. */
import { LinkState, type Link, type LinkPolicy } from "@holdfast/proto/model/v1/link";
import { formatSize, formatWhen } from "./format.ts";
import { t } from "./i18n.ts";

const obstacles: Partial<Record<LinkState, string>> = {
  [LinkState.ACTIVE]: "",
  [LinkState.EXPIRED]: t("The link has expired"),
  [LinkState.USED_UP]: t("The visitor limit has been reached"),
  [LinkState.IN_TRASH]: t("Paused while the item is in the trash"),
  [LinkState.OWNER_DISABLED]: t("Paused while the owner’s account is disabled"),
  [LinkState.SUSPENDED]: t("Suspended after a restore until the link is confirmed on the Security page"),
  [LinkState.FORBIDDEN]: t("Paused because an administrator has disabled public links"),
  [LinkState.NEEDS_PASSWORD]: t("Paused until the link has a password"),
  [LinkState.NEEDS_EXPIRY]: t("Paused until the link has an expiry date within the allowed period"),
  [LinkState.BUCKET_RENAMED]: t("Paused because the bucket’s folder was renamed or moved"),
  [LinkState.BLOCKED]: t("Paused because the bucket’s S3 settings block public access"),
  [LinkState.CREATOR_LOST_ACCESS]: t("Stopped because the link’s creator can no longer share this item"),
  [LinkState.APP_PASSWORD_REVOKED]: t(
    "Stopped because the app password or S3 key that created it was revoked or has expired",
  ),
};

/** Whether a link is stopped. A stopped link works again only after an owner or manager takes it over. */
export function isStopped({ state }: Pick<Link, "state">): boolean {
  return state === LinkState.CREATOR_LOST_ACCESS || state === LinkState.APP_PASSWORD_REVOKED;
}

/** Explains why a link does not work. Returns an empty string for a link that works. */
export function obstacleOf({ state, bucket }: Pick<Link, "state" | "bucket">): string {
  if (bucket !== undefined && (state === LinkState.NEEDS_PASSWORD || state === LinkState.NEEDS_EXPIRY))
    return t("Paused because an administrator requires a password or an expiry date for public links");
  if (bucket !== undefined && state === LinkState.APP_PASSWORD_REVOKED)
    return t("Stopped because the S3 key that made this public was revoked or has expired");
  return obstacles[state] ?? t("The status of this link is unknown");
}

/** Describes a link's visits ("12 visits · last used yesterday"), or the files that it has received. */
export function usageOf(link: Link, nowMs: number): string {
  if (link.visitCount === 0) return t("Not used yet");
  const when = formatWhen(Number(link.lastVisitAtMs), nowMs);
  if (link.uploadedFileCount === 0)
    return t("{count, plural, one {# visit} other {# visits}} · last used {when}", { count: link.visitCount, when });
  return t("{count, plural, one {# file} other {# files}} received ({size}) · last used {when}", {
    count: link.uploadedFileCount,
    size: formatSize(link.uploadedBytes),
    when,
  });
}

/** Describes how much of the visitor limit is used: "2 of 5 visitors". Returns an empty string if there is no limit. */
export function placesOf({ visitorCount, visitorsMax }: Link): string {
  if (visitorsMax === 0) return "";
  return t("{count, number} of {limit, plural, one {# visitor} other {# visitors}}", {
    count: visitorCount,
    limit: visitorsMax,
  });
}

/** Explains what the administrators require of public links. Returns an empty string if there are no requirements. */
export function demandsOf({ isForbidden, requiresPassword, requiresExpiry, expiryDaysMax }: LinkPolicy): string {
  if (isForbidden) return t("An administrator has disabled public links.");
  const expiryRule =
    expiryDaysMax === 0
      ? t("Every public link must have an expiry date.")
      : t("Every public link must expire within {days, plural, one {# day} other {# days}}.", { days: expiryDaysMax });
  const rules = [requiresPassword && t("Every public link must have a password."), requiresExpiry && expiryRule];
  return rules.filter(Boolean).join(" ");
}
