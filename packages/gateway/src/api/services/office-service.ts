import { HoldfastError, hourMs, phrase } from "@holdfast/base";
import type { OfficeService } from "@holdfast/proto/office/v1/office";
import { newToken } from "../../auth/secrets/token.ts";
import { accessTokenLifetimeMs, accessTokenSha256, wopiFileIdOf } from "../../office/access-token.ts";
import type { Handlers } from "../call.ts";

/** Handles opening files on the office server, and testing the connection to it. */
export const officeHandlers: Handlers<typeof OfficeService> = {
  openDocument: {
    requires: "person",
    async handle({ entryId }, { gateway: { officeServer, random, clock }, caller, files, requester, language }) {
      await requester.execute("joinOfficeLock", { entryId });
      if (officeServer === undefined) throw new HoldfastError("precondition", phrase("No office server is set up."));
      const [{ entry }, { idFloor = 0n }] = await Promise.all([files.stat({ id: entryId }), files.usage()]);
      const { name } = entry;
      const fileId = wopiFileIdOf(entry, idFloor);
      const editorUrl = await officeServer.editorUrl({ name, fileId }, language);
      const accessToken = newToken(random);
      const expiresAtMs = BigInt(Math.floor(clock.wallMs()) + accessTokenLifetimeMs);
      await requester.withNewId(random).execute("startOfficeSession", {
        tokenSha256: accessTokenSha256(accessToken, fileId),
        openerSha256: caller.tokenSha256,
        lifetimeMs: BigInt(accessTokenLifetimeMs),
      });
      return { name, editorUrl, accessToken, expiresAtMs, renewAfterMs: accessTokenLifetimeMs - hourMs };
    },
  },
  checkDocument: { requires: "person", handle: (request, { execute }) => execute("joinOfficeLock", request) },
  checkOfficeServer: {
    requires: "administrator",
    async handle(_request, { gateway: { officeServer } }) {
      if (officeServer === undefined) return {};
      const { url: officeUrl, callbackUrl } = officeServer.config;
      return { officeUrl, callbackUrl, ...(await officeServer.check()) };
    },
  },
};
