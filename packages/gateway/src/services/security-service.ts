import { create } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import {
  AppPasswordInfoSchema,
  ConnectProviderResponseSchema,
  CreateAppPasswordResponseSchema,
  GetProviderConnectionResponseSchema,
  ListAppPasswordsResponseSchema,
  ListHistoryResponseSchema,
  ListPasskeysResponseSchema,
  PasskeyInfoSchema,
  PreparePasskeyResponseSchema,
  RevokeOtherSessionsResponseSchema,
  type SecurityService,
} from "@holdfast/proto/drive/v1/drive";
import type { Gateway } from "../build-gateway.ts";
import { callerOf, factsOf, scopeOf } from "./request-facts.ts";
import { callbackAddress, singleSignOnOf } from "./sign-in-provider.ts";

/** Handlers of `SecurityService`. */
export function createSecurityService(gateway: Gateway): ServiceImpl<typeof SecurityService> {
  const { sessions, appPasswords, authenticators } = gateway;
  return {
    async confirmPassword({ password }, context) {
      await sessions.confirm(callerOf(context), password, scopeOf(context));
      return {};
    },

    async revokeOtherSessions(_request, context) {
      const count = await sessions.revokeOthers(callerOf(context), scopeOf(context));
      return create(RevokeOtherSessionsResponseSchema, { count });
    },

    async createAppPassword({ name, isReadOnly, mayDeletePermanently, folderId, lifetimeMs }, context) {
      const wish = { name, isReadOnly, mayDeletePermanently, folderId, lifetimeMs };
      const password = await appPasswords.create(callerOf(context), wish, scopeOf(context));
      return create(CreateAppPasswordResponseSchema, { password });
    },

    async listAppPasswords(_request, context) {
      const own = await appPasswords.list(callerOf(context), scopeOf(context));
      const infos = own.map(({ appPasswordId, appPassword }) => {
        const { $typeName: _type, $unknown: _unknown, tokenSha256: _hash, userId: _user, ...facts } = appPassword;
        return create(AppPasswordInfoSchema, { ...facts, appPasswordId });
      });
      return create(ListAppPasswordsResponseSchema, { appPasswords: infos });
    },

    async endAppPassword({ appPasswordId }, context) {
      await appPasswords.end(callerOf(context), appPasswordId, scopeOf(context));
      return {};
    },

    async getAuthenticator(_request, context) {
      const recoveryCodesLeft = await authenticators.find(callerOf(context), scopeOf(context));
      const codesSentTo = await authenticators.codesSentTo(callerOf(context), scopeOf(context));
      return { isSet: recoveryCodesLeft !== undefined, recoveryCodesLeft: recoveryCodesLeft ?? 0, codesSentTo };
    },

    prepareAuthenticator: (_request, context) => authenticators.prepare(callerOf(context)),

    async setAuthenticator({ secret, code }, context) {
      const recoveryCodes = await authenticators.set(callerOf(context), { secret, code }, scopeOf(context));
      return { recoveryCodes: [...recoveryCodes] };
    },

    async removeAuthenticator(_request, context) {
      await authenticators.remove(callerOf(context), scopeOf(context));
      return {};
    },

    ...createPasskeyMethods(gateway),
    ...createProviderMethods(gateway),

    async listHistory(_request, context) {
      const incidents = await sessions.listHistory(callerOf(context), scopeOf(context));
      return create(ListHistoryResponseSchema, { incidents: [...incidents] });
    },
  };
}

/** Methods for the account's passkeys. */
function createPasskeyMethods({
  passkeys,
}: Gateway): Pick<
  ServiceImpl<typeof SecurityService>,
  "listPasskeys" | "preparePasskey" | "addPasskey" | "removePasskey"
> {
  return {
    async listPasskeys(_request, context) {
      const own = await passkeys.list(callerOf(context), scopeOf(context));
      const infos = own.map(({ credentialId, name, createdAtMs, lastUsedAtMs }) =>
        create(PasskeyInfoSchema, { credentialId, name, createdAtMs, lastUsedAtMs }),
      );
      return create(ListPasskeysResponseSchema, { passkeys: infos });
    },

    async preparePasskey(_request, context) {
      const { address } = factsOf(context);
      return create(PreparePasskeyResponseSchema, await passkeys.prepare(callerOf(context), address, scopeOf(context)));
    },

    async addPasskey({ state, response, name }, context) {
      const { address } = factsOf(context);
      await passkeys.add(callerOf(context), { state, response, name, address }, scopeOf(context));
      return {};
    },

    async removePasskey({ credentialId }, context) {
      await passkeys.remove(callerOf(context), credentialId, scopeOf(context));
      return {};
    },
  };
}

/** Methods for the connection with the sign-in provider. */
function createProviderMethods(
  gateway: Gateway,
): Pick<ServiceImpl<typeof SecurityService>, "getProviderConnection" | "connectProvider" | "disconnectProvider"> {
  const { singleSignOn } = gateway;
  return {
    async getProviderConnection(_request, context) {
      const providerName = singleSignOn?.providerName ?? "";
      const isConnected = (await singleSignOn?.isConnected(callerOf(context).userId, scopeOf(context))) ?? false;
      return create(GetProviderConnectionResponseSchema, { providerName, isConnected });
    },

    async connectProvider(_request, context) {
      const { address, journeyCookie } = factsOf(context);
      const journey = {
        next: "/security",
        redirectUri: callbackAddress(address),
        connecting: callerOf(context),
      };
      const begun = await singleSignOnOf(gateway).begin(journey, scopeOf(context));
      context.responseHeader.append("Set-Cookie", journeyCookie(begun.journey));
      return create(ConnectProviderResponseSchema, { address: begun.location });
    },

    async disconnectProvider(_request, context) {
      await singleSignOn?.disconnect(callerOf(context), scopeOf(context));
      return {};
    },
  };
}
