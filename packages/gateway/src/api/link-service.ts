import { HoldfastError } from "@holdfast/base";
import type { LinkAdminService, LinkService } from "@holdfast/proto/sharing/v1/links";
import { Sharing } from "../auth/sharing.ts";
import { isLinkTokenShaped, tokenSha256 } from "../auth/token.ts";
import type { Call, Handlers } from "./call.ts";

/**
 * Handles public links for the users who manage them. Even listing links requires write permission. Otherwise, the
 * holder of a read-only app password could collect link URLs, which keep working after the password is revoked.
 */
export const linkHandlers: Handlers<typeof LinkService> = {
  createLink: {
    requires: "writeAll",
    handle: async (request, call) => ({ link: await sharingOf(call).createLink(request) }),
  },
  updateLink: {
    requires: "writeAll",
    handle: async (request, call) => ({ link: await sharingOf(call).updateLink(request) }),
  },
  removeLink: { requires: "writeAll", handle: ({ linkId }, call) => sharingOf(call).removeLink(linkId) },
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
    async handle({ address, limit, cursor }, { query }) {
      const only = address === "" ? {} : { tokenSha256: tokenSha256(tokenIn(address)) };
      const { links, ...page } = await query("listAllLinks", { limit, cursor, ...only });
      const { totalCount, policy } = page;
      return { links: links.flatMap(({ link }) => link ?? []), cursor: page.cursor, totalCount, policy };
    },
  },
  removeAnyLink: { requires: "administrator", handle: (request, { execute }) => execute("removeAnyLink", request) },
  setLinkPolicy: { requires: "administrator", handle: (request, { execute }) => execute("setLinkPolicy", request) },
};

function sharingOf({ gateway, caller, scope, info }: Call): Sharing {
  return new Sharing(gateway, { caller, scope, address: info.webAppUrl });
}

function tokenIn(address: string): string {
  const token = address.trim().split(/[/?#]/).findLast(isLinkTokenShaped);
  if (token === undefined) throw new HoldfastError("invalidArgument", "This is not the URL of a public link.");
  return token;
}
