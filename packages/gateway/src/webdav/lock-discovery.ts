/** Formats locks as XML. Source: RFC 4918 sections 14.1, 15.8 and 15.10. */
import { escapeXml } from "@holdfast/base";
import type { Lock } from "@holdfast/proto/model/v1/model";
import { locksAgainst } from "../fs/locks.ts";
import type { LiveProperty, Resource } from "./dialect.ts";

const kindXml = (isShared: boolean): string =>
  `<d:lockscope><d:${isShared ? "shared" : "exclusive"}/></d:lockscope><d:locktype><d:write/></d:locktype>`;

/**
 * Formats the `activelock` element. Office applications show a lock's owner to their users. If the client did not state
 * an owner, the name of the account that holds the lock is used instead.
 */
export function activeLockXml(lock: Lock, rootHref: string, timeoutSeconds: number): string {
  return (
    `<d:activelock>${kindXml(lock.isShared)}<d:depth>${lock.isDeep ? "infinity" : 0}</d:depth>` +
    `<d:owner>${lock.ownerXml || escapeXml(lock.holderName)}</d:owner><d:timeout>Second-${timeoutSeconds}</d:timeout>` +
    `<d:locktoken><d:href>${escapeXml(lock.token)}</d:href></d:locktoken>` +
    `<d:lockroot><d:href>${rootHref}</d:href></d:lockroot></d:activelock>`
  );
}

/** Returns the href of the entry that has the lock: the resource itself, or a folder above it. */
export function lockRootOf({ href, ancestors }: Resource, { token }: Lock): string {
  const at = ancestors.findLastIndex(({ locks }) => locks.some((lock) => lock.token === token));
  if (at < 0) return href;
  const names = href.replace(/\/$/, "").split("/");
  const levelsUp = ancestors.length - at;
  return `${names.slice(0, -levelsUp).join("/")}/`;
}

/** The property `lockdiscovery`. It omits the caller's manual lock, so that their apps do not open the file read-only. */
export const lockDiscovery: LiveProperty<Resource> = {
  name: "d:lockdiscovery",
  isInAllprop: true,
  prepare:
    async ({ nowMs, caller }) =>
    (resource) => {
      let xml = "";
      for (const lock of locksAgainst(caller, resource)) {
        const leftSeconds = Math.ceil((Number(lock.expiresAtMs) - nowMs) / 1000);
        if (leftSeconds > 0) xml += activeLockXml(lock, lockRootOf(resource, lock), leftSeconds);
      }
      return xml;
    },
};

const lockEntries = `<d:lockentry>${kindXml(false)}</d:lockentry><d:lockentry>${kindXml(true)}</d:lockentry>`;

/** The property `supportedlock`. */
export const supportedLock: LiveProperty<Resource> = {
  name: "d:supportedlock",
  isInAllprop: true,
  read: () => lockEntries,
};
