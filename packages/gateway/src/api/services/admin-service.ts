import { create } from "@bufbuild/protobuf";
import { HoldfastError, minuteMs, safeInteger } from "@holdfast/base";
import type { AdminService, SendTestMessageRequest } from "@holdfast/proto/drive/v1/drive";
import { FleetCommandSchema, type FleetCommand } from "@holdfast/proto/fleet/v1/fleet";
import { ReleaseBackupKeyRequestSchema } from "@holdfast/proto/master/v1/offsite";
import { GetClusterStatusRequestSchema, ListEventsRequestSchema } from "@holdfast/proto/master/v1/status";
import { ListUsersRequestSchema } from "@holdfast/proto/master/v1/users";
import type { Permission } from "../../auth/policy.ts";
import { channelOf } from "../../messages/policy.ts";
import { executeInBatches } from "../batches.ts";
import type { Call, Handlers } from "../call.ts";
import { createPasswordLink, createUser, inviteUser, setCodeWays } from "./admin-accounts.ts";

const testMessageLifetimeMs = 10 * minuteMs;

/** Handles the administration of accounts and nodes. */
export const adminHandlers: Handlers<typeof AdminService> = {
  getStatus: {
    requires: "administrator",
    handle: async (_request, { gateway, scope }) => ({
      status: await gateway.masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope),
    }),
  },
  watchStatus: {
    requires: "administrator",
    async *handle(_request, { gateway, scope }) {
      for await (const status of gateway.statusFeed.watch(scope.signal)) yield { status };
    },
  },
  listEvents: {
    requires: "administrator",
    handle: ({ $typeName: _type, ...page }, { gateway, scope }) =>
      gateway.masters.queries.listEvents(create(ListEventsRequestSchema, page), scope),
  },

  listUsers: {
    requires: "administrator",
    handle: (_request, { gateway, scope }) =>
      gateway.masters.queries.listUsers(create(ListUsersRequestSchema, { withActivity: true }), scope),
  },
  // These requests require the password, because they would let an attacker with a stolen session create an
  // administrator or take over another account.
  createUser: {
    requires: ({ isAdmin, isForced, convertsGuest = false }) => confirmedIf(isAdmin || isForced || convertsGuest),
    handle: createUser,
  },
  inviteUser: {
    requires: ({ isAdmin, convertsGuest = false }) => confirmedIf(isAdmin || convertsGuest),
    handle: inviteUser,
  },
  changeUser: {
    requires: ({ isAdmin }) => confirmedIf(isAdmin === true),
    handle: (request, { execute }) => execute("changeUser", request),
  },
  setCodeWays: { requires: "confirmedAdministrator", handle: setCodeWays },
  setTwoFactorPolicy: {
    requires: "confirmedAdministrator",
    handle: (request, { execute }) => execute("setTwoFactorPolicy", request),
  },
  setOfflinePolicy: {
    requires: "administrator",
    handle: (request, { execute }) => execute("setOfflinePolicy", request),
  },
  removeUser: {
    requires: "confirmedAdministrator",
    async handle({ userId, heirId, endsShares }, call) {
      const { outcome } = endsShares
        ? await executeInBatches(call, "removeUser", { userId, heirId, endsShares })
        : await call.execute("removeUser", { userId, heirId });
      return { folderName: outcome?.name ?? "" };
    },
  },
  endUserSessions: { requires: "administrator", handle: (request, { execute }) => execute("endUserSessions", request) },
  createPasswordLink: { requires: "confirmedAdministrator", handle: createPasswordLink },

  sendTestMessage: { requires: "administrator", handle: sendTestMessage },
  getBranding: {
    requires: "administrator",
    handle: (_request, { gateway, scope }) => gateway.branding.read(scope.signal),
  },
  setBranding: {
    requires: "administrator",
    async handle({ name, logo }, { gateway: { branding }, scope, execute }) {
      const logoPng = logo === undefined || logo.length === 0 ? logo : await branding.renderLogo(logo, scope.signal);
      await execute("setBranding", { name, logoPng });
      branding.markOutdated();
    },
  },
  getMailSettings: {
    requires: "administrator",
    async handle(_request, { gateway, scope }) {
      const server = await gateway.storedMailServer.read(scope.signal);
      const settings = server && {
        host: server.host,
        port: server.port,
        user: server.user,
        sender: server.sender,
        isImplicitTls: server.isImplicitTls,
      };
      return { settings, isOverridden: gateway.messages.hasMailFlags, pageUrl: gateway.config.pageUrl };
    },
  },
  setMailSettings: {
    // Anyone who controls the mail server can read password reset links.
    requires: "confirmedAdministrator",
    async handle({ settings, password }, { gateway, scope, execute }) {
      const server = settings && (await gateway.storedMailServer.prepare(settings, password, scope.signal));
      await execute("setMailServer", server === undefined ? {} : { server });
    },
  },
  getAlertUrl: {
    requires: "administrator",
    async handle(_request, { gateway, scope }) {
      const { urlHost, isUrlSuspended } = await gateway.alertUrl.read(scope.signal);
      return { host: urlHost, isSuspended: isUrlSuspended };
    },
  },
  setAlertUrl: {
    requires: "confirmedAdministrator",
    handle: async ({ url }, { gateway, scope, execute }) =>
      execute("setAlertUrl", url === "" ? {} : await gateway.alertUrl.encrypt(url, scope.signal)),
  },
  testAlertUrl: {
    requires: "administrator",
    handle: (_request, { gateway, caller, scope }) => gateway.alertUrl.test(caller.email, scope.signal),
  },
  confirmOriginal: {
    requires: "confirmedAdministrator",
    handle: (_request, { execute }) => execute("confirmOriginal", {}),
  },
  downloadBackupKey: {
    requires: "confirmedAdministrator",
    async handle(_request, { gateway, caller, scope, info }) {
      if (!info.isConfidential())
        throw new HoldfastError(
          "precondition",
          "This connection is not encrypted. Open Holdfast over HTTPS or on localhost to download the backup key, or copy the file from the server.",
        );
      const request = create(ReleaseBackupKeyRequestSchema, { userId: caller.userId });
      return { key: (await gateway.masters.offsite.releaseBackupKey(request, scope)).key };
    },
  },
  listOutbox: {
    // Message texts contain password reset links, which would let the reader take over any account.
    requires: ({ withTexts }) => confirmedIf(withTexts),
    async handle({ withTexts }, { gateway, scope }) {
      const messages = await gateway.outbox.list(scope.signal);
      return { messages: messages.map((message) => (withTexts ? message : { ...message, subject: "", text: "" })) };
    },
  },

  changeFleet: {
    requires: ({ command }) => confirmedIf(isForcedCommand(command) || givesClusterKeys(command)),
    handle: ({ command = create(FleetCommandSchema) }, { gateway, caller, scope }) =>
      gateway.fleet.change(caller, command, scope),
  },
  createJoinToken: {
    // A readmitted machine gets its former roles back, along with their keys.
    requires: (request) => confirmedIf(request.givesKeys || request.readmitsNodeId !== 0),
    async handle(request, { gateway, caller, scope }) {
      const options = { ...request, lifetimeMs: safeInteger(request.lifetimeMs) };
      const issued = await gateway.fleet.createJoinToken(caller, options, scope);
      return { ...issued, expiresAtMs: BigInt(issued.expiresAtMs) };
    },
  },
  listLocalNodes: {
    requires: "administrator",
    async handle(_request, { gateway, caller, scope }) {
      const nodes = await gateway.localNodes.list(caller, scope);
      return { isAvailable: nodes !== undefined, nodes: [...(nodes ?? [])] };
    },
  },
  startLocalNode: {
    requires: "administrator",
    async handle({ name, replacesNodeId }, { gateway, caller, scope }) {
      if (replacesNodeId === 0)
        return { name: await gateway.localNodes.start(caller, { name, joinSecret: "" }, scope) };
      if (name !== "")
        throw new HoldfastError(
          "invalidArgument",
          "Only a new node can replace another node, so leave out the name. Nothing was changed.",
        );
      return gateway.startReplacement({ caller, replacesNodeId }, scope);
    },
  },
  stopLocalNode: {
    requires: "administrator",
    handle: ({ name }, { gateway, caller, scope }) => gateway.localNodes.stop(caller, name, scope),
  },
};

/** Dangerous requests require that the administrator has entered their password recently. */
function confirmedIf(isDangerous: boolean): Permission {
  return isDangerous ? "confirmedAdministrator" : "administrator";
}

/** Whether a command overrides the safety checks, so that files may be lost or become temporarily unreadable. */
function isForcedCommand(fleet: FleetCommand | undefined): boolean {
  const value = fleet?.command.value;
  return value !== undefined && "isForced" in value && value.isForced;
}

/** Whether a command gives a machine the master or gateway role, and with it control over the whole cluster. */
function givesClusterKeys(fleet: FleetCommand | undefined): boolean {
  const command = fleet?.command;
  if (command?.case === "setRoles") return command.value.master === true || command.value.gateway === true;
  return command?.case === "issueJoinToken" && command.value.givesKeys;
}

/**
 * Sends a test message and waits for the result. `isKept` means that no transport is configured, so the message went to
 * the outbox.
 */
async function sendTestMessage({ address }: SendTestMessageRequest, { gateway, caller }: Call) {
  const to = address.trim();
  const channel = channelOf(to);
  if (channel === undefined) {
    throw new HoldfastError(
      "invalidArgument",
      `"${to}" is not an e-mail address or a phone number such as +4915112345678. Nothing was sent.`,
    );
  }
  const outcome = await gateway.messages.sendNow({
    channel,
    to,
    purpose: "Test message",
    subject: "Test message from Holdfast",
    text: `This is a test message from Holdfast, requested by ${caller.email}. You do not need to do anything.`,
    expiresAtMs: gateway.clock.wallMs() + testMessageLifetimeMs,
  });
  return { isKept: outcome === "kept" };
}
