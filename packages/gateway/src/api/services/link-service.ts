import { HoldfastError, phrase } from "@holdfast/base";
import { translatePhrase } from "@holdfast/i18n";
import type { Link } from "@holdfast/proto/model/v1/link";
import type { LinkAdminService, LinkService } from "@holdfast/proto/sharing/v1/links";
import { isLinkTokenShaped, tokenSha256 } from "../../auth/secrets/token.ts";
import { Sharing } from "../../auth/sharing.ts";
import { s3EndpointOf } from "../../http/s3-endpoint.ts";
import type { Call, Handlers } from "../call.ts";

/**
 * Handles public links for the users who manage them. Even listing links requires write permission. Otherwise, the
 * holder of a read-only app password could collect link URLs, which keep working after the password is revoked.
 */
export const linkHandlers: Handlers<typeof LinkService> = {
  createLink: {
    requires: "writeAll",
    async handle({ collectionId, entryIds, name, ...settings }, call) {
      if ([settings.entryId !== 0n, collectionId !== 0n, entryIds.length > 0].filter(Boolean).length > 1)
        throw new HoldfastError("invalidArgument", "Set only one of entry_id, entry_ids and collection_id.");
      if (collectionId === 0n && entryIds.length === 0) return { link: await sharingOf(call).createLink(settings) };
      const items = { collectionId, entryIds, name: name || translatePhrase(phrase("Shared items"), call.language) };
      return { link: await sharingOf(call).createCollectionLink(items, settings) };
    },
  },
  updateLink: {
    requires: "writeAll",
    handle: async (request, call) => ({ link: await sharingOf(call).updateLink(request) }),
  },
  removeLink: { requires: "writeAll", handle: ({ linkId }, call) => sharingOf(call).removeLink(linkId) },
  makeFilePrivate: { requires: "write", handle: (request, { execute }) => execute("makeFilePrivate", request) },
  takeOverLink: {
    requires: "writeAll",
    handle: async ({ linkId }, call) => ({ link: await sharingOf(call).takeOverLink(linkId) }),
  },
  reviewAccess: { requires: "writeAll", handle: (request, { query }) => query("reviewAccess", request) },
  listLinks: { requires: "writeAll", handle: ({ entryId }, call) => sharingOf(call).links(entryId) },
  listLinkVisits: { requires: "writeAll", handle: (request, { query }) => query("getLink", request) },
};

/** Lets administrators manage all links, without revealing their URLs. */
export const linkAdminHandlers: Handlers<typeof LinkAdminService> = {
  listAllLinks: {
    requires: "administrator",
    async handle({ address, limit, cursor }, call) {
      const { query } = call;
      const only = address === "" ? {} : filterFor(address.trim(), s3EndpointIn(call));
      const { links, ...page } = await query("listAllLinks", { limit, cursor, ...only });
      const { totalCount, policy } = page;
      return {
        links: links.flatMap(({ link }) => (link === undefined ? [] : withoutKeys(link))),
        cursor: page.cursor,
        totalCount,
        policy,
      };
    },
  },
  removeAnyLink: { requires: "administrator", handle: (request, { execute }) => execute("removeAnyLink", request) },
  setLinkPolicy: { requires: "administrator", handle: (request, { execute }) => execute("setLinkPolicy", request) },
};

/** Removes the rules of a public bucket, because they contain the names of its files and folders. */
function withoutKeys(link: Link): Link {
  const bucket = link.bucket && { ...link.bucket, policy: "", readPatterns: [], listPrefixes: [] };
  return { ...link, bucket, denials: undefined };
}

/** Returns the object that manages the shares and links of a call's sender. */
export function sharingOf(call: Call): Sharing {
  const { gateway, caller, scope, info } = call;
  return new Sharing(gateway, { caller, scope, address: info.webAppUrl, s3Endpoint: s3EndpointIn(call) });
}

function s3EndpointIn({ gateway, info }: Call): string {
  return s3EndpointOf(gateway.s3Listener(), info.webAppUrl);
}

/** Returns the filter that finds the links behind the URL of a public link, a public bucket or one of its objects. */
function filterFor(address: string, s3Endpoint: string): { tokenSha256: Uint8Array } | { bucketName: string } {
  const [url, s3] = [URL.parse(address), URL.parse(s3Endpoint)];
  if (url !== null && s3 !== null && url.port === s3.port && !url.pathname.includes("/s/")) {
    const isHostStyle = url.hostname.endsWith(`.${s3.hostname}`);
    const inHost = url.hostname.slice(0, -s3.hostname.length - 1);
    return { bucketName: isHostStyle ? inHost : (url.pathname.split("/")[1] ?? "") };
  }
  const token = address.split(/[/?#]/).findLast(isLinkTokenShaped);
  if (token === undefined) throw new HoldfastError("invalidArgument", "This is not the URL of a public link.");
  return { tokenSha256: tokenSha256(token) };
}
