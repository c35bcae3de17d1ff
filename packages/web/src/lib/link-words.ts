/** Describes the state and usage of links to the people who manage them and to administrators. */
import { formatBytes } from "@holdfast/base";
import { LinkState, type Link, type LinkPolicy } from "@holdfast/proto/model/v1/link";
import { formatCount, formatItems, formatWhen } from "./format.ts";

const obstacles: Partial<Record<LinkState, string>> = {
  [LinkState.ACTIVE]: "",
  [LinkState.EXPIRED]: "Its end date has passed",
  [LinkState.USED_UP]: "All its places for visitors are taken",
  [LinkState.IN_TRASH]: "Paused while this is in the trash",
  [LinkState.OWNER_DISABLED]: "Paused while the owner’s account is disabled",
  [LinkState.SUSPENDED]: "Suspended after a restore, until it is confirmed on the Security page",
  [LinkState.FORBIDDEN]: "Paused while links are forbidden",
  [LinkState.NEEDS_PASSWORD]: "Paused until it has a password",
  [LinkState.NEEDS_EXPIRY]: "Paused until it has an end date that the policy allows",
  [LinkState.CREATOR_LOST_ACCESS]: "Stopped, because its creator can no longer share this",
  [LinkState.APP_PASSWORD_REVOKED]: "Stopped, because the app password that created it was revoked or has expired",
};

/** Whether a link works again only if somebody takes it over. */
export function isStopped({ state }: Pick<Link, "state">): boolean {
  return state === LinkState.CREATOR_LOST_ACCESS || state === LinkState.APP_PASSWORD_REVOKED;
}

/** Explains why a link does not work. The text is empty if it works. */
export function obstacleOf({ state }: Pick<Link, "state">): string {
  return obstacles[state] ?? "It is unknown whether it works";
}

/** Describes a link's visits ("12 visits · last used yesterday"), or the files that it has received. */
export function usageOf(link: Link, nowMs: number): string {
  if (link.visitCount === 0) return "Not used yet";
  const used =
    link.uploadedFileCount === 0
      ? formatItems(link.visitCount, "visit")
      : `${formatItems(link.uploadedFileCount, "file")} received (${formatBytes(Number(link.uploadedBytes))})`;
  return `${used} · last used ${formatWhen(Number(link.lastVisitAtMs), nowMs)}`;
}

/** Describes the use of the visitor limit, such as "2 of 5 visitors". The text is empty without a limit. */
export function placesOf({ visitorCount, visitorsMax }: Link): string {
  return visitorsMax === 0 ? "" : `${formatCount(visitorCount)} of ${formatItems(visitorsMax, "visitor")}`;
}

/** States the requirements of the link policy in a sentence. The text is empty if there are none. */
export function demandsOf({ isForbidden, requiresPassword, requiresExpiry, expiryDaysMax }: LinkPolicy): string {
  if (isForbidden) return "The administrators have forbidden links.";
  const within = expiryDaysMax === 0 ? "" : ` within ${formatItems(expiryDaysMax, "day")}`;
  const demands = [requiresPassword && "a password", requiresExpiry && `an end date${within}`].filter(Boolean);
  return demands.length === 0 ? "" : `The administrators demand ${demands.join(" and ")} for every link.`;
}
