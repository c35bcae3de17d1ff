import { HoldfastError, must } from "@holdfast/base";
import type { SealedLink } from "@holdfast/proto/master/v1/master";
import type { Link } from "@holdfast/proto/model/v1/link";
import type { LinkAdminService, LinkService } from "@holdfast/proto/sharing/v1/links";
import { isLinkTokenShaped, tokenSha256 } from "../auth/token.ts";
import type { Call, Handlers } from "./call.ts";

/** Links, for those who manage their entries. An address outlasts a credential, so one that only reads is not told it. */
export const linkHandlers: Handlers<typeof LinkService> = {
  createLink: {
    requires: "writeAll",
    async handle(request, call) {
      const { linkSecrets } = call.gateway;
      const passwordHash = await linkSecrets.hashPassword(request.password);
      const token = await linkSecrets.newToken(call.scope.signal);
      const { outcome } = await call.execute("createLink", { ...request, ...token, passwordHash });
      return { link: await linkById(outcome?.linkId ?? 0n, call) };
    },
  },
  updateLink: {
    requires: "writeAll",
    async handle({ password, ...settings }, call) {
      const passwordHash = password === undefined ? undefined : await call.gateway.linkSecrets.hashPassword(password);
      await call.execute("updateLink", { ...settings, passwordHash });
      return { link: await linkById(settings.linkId, call) };
    },
  },
  removeLink: { requires: "writeAll", handle: (request, { execute }) => execute("removeLink", request) },
  listLinks: {
    requires: "writeAll",
    async handle(request, call) {
      const { links, inheritedLinks, policy } = await call.query("listLinks", request);
      const withAddresses = (all: readonly SealedLink[]) => Promise.all(all.map((one) => withAddress(one, call)));
      return { links: await withAddresses(links), inheritedLinks: await withAddresses(inheritedLinks), policy };
    },
  },
  listLinkVisits: { requires: "writeAll", handle: (request, { query }) => query("getLink", request) },
};

/** All links, without their addresses. */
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

async function linkById(linkId: bigint, call: Call): Promise<Link> {
  return withAddress(must((await call.query("getLink", { linkId })).link, "a found link is in the answer"), call);
}

async function withAddress(sealed: SealedLink, { gateway, info, scope }: Call): Promise<Link> {
  const token = await gateway.linkSecrets.tokenOf(sealed, scope.signal);
  const address = token === undefined ? "" : `${info.address}s/${token}`;
  return { ...must(sealed.link, "a sealed link has a link"), address };
}

function tokenIn(address: string): string {
  const token = address.trim().split(/[/?#]/).findLast(isLinkTokenShaped);
  if (token === undefined) throw new HoldfastError("invalidArgument", "This is not the address of a link.");
  return token;
}
