import { create } from "@bufbuild/protobuf";
import { decodePhrase, HoldfastError, phrase, isConfirmedWithAll } from "@holdfast/base";
import { translatePhrase } from "@holdfast/i18n";
import type { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { GetOfflinePolicyRequestSchema } from "@holdfast/proto/master/v1/users";
import { findUser } from "../../auth/account-lookup.ts";
import { isPasswordless } from "../../auth/password-check.ts";
import { reportSecurityChange } from "../../messages/security-emails.ts";
import type { Handlers } from "../call.ts";
import { callbackAddress, singleSignOnOf } from "../sign-in-provider.ts";

/** The maximum number of credentials in one `holdfast.master.v1.ConfirmSuspended` command. */
const confirmedAtOnceMax = 200;

/** Handles the security settings of the caller's own account. */
export const securityHandlers: Handlers<typeof SecurityService> = {
  confirmPassword: {
    requires: "person",
    handle: ({ password }, { gateway, caller, scope }) => gateway.sessions.confirm(caller, password, scope),
  },
  getOfflinePolicy: {
    requires: "person",
    handle: async (_request, { gateway, scope }) => ({
      isAllowed: (await gateway.masters.queries.getOfflinePolicy(create(GetOfflinePolicyRequestSchema), scope))
        .isAllowed,
    }),
  },
  revokeOtherSessions: {
    requires: "person",
    handle: async (_request, { gateway, caller, scope }) => ({
      count: await gateway.sessions.revokeOthers(caller, scope),
    }),
  },
  listHistory: {
    requires: "person",
    handle: async (_request, { gateway, caller, scope }) => ({
      incidents: [...(await gateway.sessions.listHistory(caller, scope))],
    }),
  },

  createAppPassword: {
    requires: "confirmedPerson",
    handle: async ({ $typeName: _type, $unknown: _unknown, ...request }, { gateway, caller, scope }) => ({
      password: await gateway.appPasswords.create(caller, request, scope),
      pinnedAtMs: await gateway.appPasswords.readPinnedAtMs(caller, request, scope),
    }),
  },
  listAppPasswords: {
    requires: "person",
    async handle(_request, { gateway, caller, scope }) {
      const own = await gateway.appPasswords.list(caller, scope);
      const appPasswords = own.map(({ appPasswordId, appPassword }) => {
        const { $typeName: _type, $unknown: _unknown, tokenSha256: _hash, userId: _user, ...shown } = appPassword;
        return { ...shown, appPasswordId };
      });
      return { appPasswords };
    },
  },
  endAppPassword: {
    requires: "person",
    handle: (request, { gateway, caller, scope }) => gateway.appPasswords.end(caller, request, scope),
  },
  listSuspended: {
    requires: "person",
    async handle(_request, { query, language }) {
      const { credentials, areRestrictionsKept } = await query("listSuspended", {});
      return {
        areRestrictionsKept,
        credentials: credentials.map((credential) => ({
          ...credential,
          detail: translatePhrase(decodePhrase(credential.detailPhraseJson) ?? credential.detail, language),
          detailPhraseJson: "",
        })),
      };
    },
  },
  confirmSuspended: {
    requires: "confirmedPerson",
    async handle(request, { requester, scope, query }) {
      const { credentials } = await query("listSuspended", {});
      const suspendedIds = new Set(credentials.map(({ credentialId }) => credentialId));
      const allIds = credentials.filter(isConfirmedWithAll).map(({ credentialId }) => credentialId);
      const ids = request.all ? allIds : [...new Set(request.credentialIds)];
      if (ids.some((id) => !suspendedIds.has(id)))
        throw new HoldfastError(
          "notFound",
          phrase(
            "One of these items is no longer in your list of suspended items. Nothing was changed. Reload the list and try again.",
          ),
        );
      for (let at = 0; at < ids.length; at += confirmedAtOnceMax) {
        const step = requester.with({ requestId: `${scope.requestId}:${at}` });
        await step.execute("confirmSuspended", { credentialIds: ids.slice(at, at + confirmedAtOnceMax) });
      }
      return { count: ids.length };
    },
  },

  getAuthenticator: {
    requires: "person",
    async handle(_request, { gateway, caller, scope }) {
      const recoveryCodesLeft = await gateway.authenticators.recoveryCodesLeft(caller, scope);
      const codesSentTo = await gateway.authenticators.codesSentTo(caller, scope);
      return { isSet: recoveryCodesLeft !== undefined, recoveryCodesLeft: recoveryCodesLeft ?? 0, codesSentTo };
    },
  },
  prepareAuthenticator: {
    requires: "confirmedPerson",
    handle: (_request, { gateway, caller }) => gateway.authenticators.prepare(caller),
  },
  setAuthenticator: {
    requires: "confirmedPerson",
    handle: async (request, { gateway, caller, scope }) => ({
      recoveryCodes: [...(await gateway.authenticators.set(caller, request, scope))],
    }),
  },
  removeAuthenticator: {
    requires: "confirmedPerson",
    handle: ({ code }, { gateway, caller, scope }) => gateway.authenticators.remove(caller, code, scope),
  },

  listPasskeys: {
    requires: "person",
    async handle(_request, { gateway, caller, scope }) {
      const own = await gateway.passkeys.list(caller, scope);
      const passkeys = own.map(({ credentialId, name, createdAtMs, lastUsedAtMs }) => {
        return { credentialId, name, createdAtMs, lastUsedAtMs };
      });
      return { passkeys };
    },
  },
  preparePasskey: {
    requires: "confirmedPerson",
    handle: (_request, { gateway, caller, scope, info }) => gateway.passkeys.prepare(caller, info.webAppUrl, scope),
  },
  addPasskey: {
    requires: "confirmedPerson",
    async handle({ state, response, name }, { gateway, caller, scope, info }) {
      const user = await findUser(gateway.masters, { userId: caller.userId }, scope);
      await gateway.passkeys.add(caller, { state, response, name, address: info.webAppUrl }, scope);
      reportSecurityChange(gateway, user, "passkeyAdded");
    },
  },
  removePasskey: {
    requires: "confirmedPerson",
    handle: ({ credentialId }, { gateway, caller, scope }) => gateway.passkeys.remove(caller, credentialId, scope),
  },

  getProviderConnection: {
    requires: "person",
    async handle(_request, { gateway, caller, scope }) {
      const user = await findUser(gateway.masters, { userId: caller.userId }, scope);
      return {
        providerName: gateway.singleSignOn?.providerName ?? "",
        isConnected: (await gateway.singleSignOn?.isConnected(caller.userId, scope)) ?? false,
        isFromDirectory: user?.directorySubject !== undefined,
        isPasswordless: user !== undefined && isPasswordless(user),
      };
    },
  },
  connectProvider: {
    requires: "confirmedPerson",
    async handle(_request, call) {
      const { gateway, caller, scope, info } = call;
      const journey = { next: "/security", redirectUri: callbackAddress(info.webAppUrl), connecting: caller };
      const begun = await singleSignOnOf(gateway).begin(journey, scope);
      call.addCookie(info.singleSignOnCookie(begun.journey));
      return { address: begun.location };
    },
  },
  disconnectProvider: {
    requires: "confirmedPerson",
    handle: (_request, { gateway, caller, scope }) => gateway.singleSignOn?.disconnect(caller, scope),
  },
};
