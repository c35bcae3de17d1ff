import { HoldfastError, hourMs, phrase } from "@holdfast/base";
import type { OfficeService } from "@holdfast/proto/office/v1/office";
import { newToken } from "../../auth/secrets/token.ts";
import { accessTokenLifetimeMs, accessTokenSha256, identifyFile } from "../../office/access-token.ts";
import type { Handlers } from "../call.ts";

/** Handles opening files on the office server, and testing the connection to it. */
export const officeHandlers: Handlers<typeof OfficeService> = {
  openDocument: {
    requires: "person",
    async handle({ entryId }, { gateway: { officeServer, random, clock }, caller, files, requester, language }) {
      await requester.execute("joinOfficeLock", { entryId });
      if (officeServer === undefined) throw new HoldfastError("precondition", phrase("No office server is set up."));
      const { name, fileId } = await identifyFile(files, entryId);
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
  checkDocument: {
    requires: "person",
    async handle({ entryId, accessToken }, { gateway: { sessions }, files, execute, scope }) {
      await execute("joinOfficeLock", { entryId });
      const tokenSha256 = accessTokenSha256(accessToken, (await identifyFile(files, entryId)).fileId);
      return { isTokenValid: (await sessions.findCaller({ tokenSha256, isApp: false }, scope)) !== undefined };
    },
  },
  checkOfficeServer: {
    requires: "administrator",
    async handle(_request, { gateway: { officeServer } }) {
      if (officeServer === undefined) return {};
      const { url: officeUrl, callbackUrl } = officeServer.config;
      return { officeUrl, callbackUrl, ...(await officeServer.check()) };
    },
  },
};
