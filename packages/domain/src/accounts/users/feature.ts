import { ok } from "@holdfast/base";
import { audited } from "../../kernel/audit.ts";
import {
  aboutFiles,
  accountEvent,
  batchCostMax,
  defineCommand,
  defineController,
  defineEvent,
  defineQuery,
  unannounced,
} from "../../kernel/feature.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { entryName } from "../../tree/entries/entry-names.ts";
import { decideEndAccountShares, getAccountShares } from "./account-shares.ts";
import { decideCountAttempts, evolveAttemptsCounted, forgetAttempts } from "./attempts.ts";
import { auditOfficeSession, auditSessionEnd, auditSessionUse, auditSignIn } from "./audit.ts";
import { decideChangeUser, decideDisableUser, decideEndUserSessions, decideInviteUser } from "./decide-people.ts";
import {
  decideConfirmSession,
  decideEndSession,
  decideExpireSessions,
  decideRecordUse,
  decideStartOfficeSession,
  decideStartSession,
} from "./decide-sessions.ts";
import { decideChangePassword, decideCreateUser, decideIssueSetupToken } from "./decide.ts";
import { accountCommand, ofAccount } from "./declarations.ts";
import {
  evolveOfficeSessionStarted,
  evolveSessionConfirmed,
  evolveSessionEnded,
  evolveSessionStarted,
  evolveSessionUsed,
  evolveSetupTokenIssued,
  evolveUserChanged,
  evolveUserCreated,
  evolveUserDisabled,
  evolveUserPasswordChanged,
  evolveUserEmailChanged,
  evolveUserReplaced,
} from "./evolve.ts";
import {
  decideConnectIdentity,
  decideDisconnectIdentity,
  decideEndProviderSessions,
  evolveIdentityConnected,
  evolveIdentityDisconnected,
} from "./identities.ts";
import { decideSetLanguage, evolveLanguageSet } from "./language.ts";
import {
  decideIssuePasswordLink,
  decideSetPasswordByLink,
  evolveAccountLinkEnded,
  evolveAccountLinkIssued,
} from "./links.ts";
import { getSession, getUser, listSessions, listUsers } from "./queries.ts";
import {
  changesOfInheritance,
  decideAdoptTrash,
  decideRemoveUser,
  evolveEntryAdopted,
  evolveUserRemoved,
  inheritanceNotification,
} from "./remove-user.ts";
import { sessionExpirySet } from "./state.ts";

/**
 * The number of trashed entries that one batch moves from a deleted account to the new owner. Each entry changes about
 * ten rows.
 */
const adoptedAtOnceMax = 100;

/** Accounts with their sessions, password links and single sign-on identities. */
export const usersFeature = [
  defineCommand("createUser", { ...accountCommand, decide: decideCreateUser }),
  defineCommand("changePassword", { ...accountCommand, decide: decideChangePassword }),
  defineCommand("issueSetupToken", { ...accountCommand, decide: decideIssueSetupToken }),
  defineCommand("countAttempts", { ...accountCommand, decide: decideCountAttempts }),
  defineCommand("forgetAttempts", {
    ...accountCommand,
    decide: (tables, { keys }, context) => ok({ events: forgetAttempts(tables, keys, context), outcome: {} }),
  }),
  defineCommand("inviteUser", { ...accountCommand, decide: decideInviteUser }),
  defineCommand("changeUser", { ...accountCommand, decide: decideChangeUser }),
  defineCommand("setLanguage", { ...accountCommand, decide: decideSetLanguage }),
  defineCommand("disableUser", { ...accountCommand, decide: decideDisableUser }),
  defineCommand("removeUser", { ...accountCommand, decide: decideRemoveUser }),
  defineCommand("endAccountShares", {
    onFullDisk: "allow",
    identify: ({ accountId }) => [accountId],
    access: permittedByGateway,
    decide: decideEndAccountShares,
  }),
  defineCommand("issuePasswordLink", { ...accountCommand, decide: decideIssuePasswordLink }),
  defineCommand("setPasswordByLink", { ...accountCommand, decide: decideSetPasswordByLink }),
  defineCommand("startSession", { ...accountCommand, decide: decideStartSession }),
  defineCommand("startOfficeSession", { ...accountCommand, decide: decideStartOfficeSession }),
  defineCommand("confirmSession", { ...accountCommand, decide: decideConfirmSession }),
  defineCommand("recordUse", { ...accountCommand, decide: decideRecordUse }),
  defineCommand("endSession", { ...accountCommand, decide: decideEndSession }),
  defineCommand("endUserSessions", { ...accountCommand, decide: decideEndUserSessions }),
  defineCommand("connectIdentity", { ...accountCommand, decide: decideConnectIdentity }),
  defineCommand("disconnectIdentity", { ...accountCommand, decide: decideDisconnectIdentity }),
  defineCommand("endProviderSessions", { ...accountCommand, decide: decideEndProviderSessions }),

  defineEvent("userCreated", {
    ...unannounced,
    audit: audited("user.created", { target: "userId", details: ["email", "isAdmin", "invitedById"] }),
    evolve: evolveUserCreated,
    describe: ({ email, isAdmin, invitedById }, tables) =>
      invitedById === undefined
        ? `Account ${email} created${isAdmin ? " (administrator)" : ""}`
        : `Guest ${email} invited by ${userName(tables, invitedById)}`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    incident: ofAccount,
    timeline: accountEvent,
  }),
  defineEvent("userReplaced", {
    ...unannounced,
    audit: audited("user.changed", { what: "replaced", target: "userId", details: ["isAdmin"] }),
    evolve: evolveUserReplaced,
    describe: (event, tables) => `Account ${userName(tables, event.userId)} overwritten`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    incident: ofAccount,
    timeline: accountEvent,
    changesAccess: true,
  }),
  defineEvent("userEmailChanged", {
    ...unannounced,
    audit: audited("user.changed", { what: "email", target: "userId", details: ["email"] }),
    evolve: evolveUserEmailChanged,
    describe: ({ email }) => `The address of an account was changed to ${email}`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    timeline: accountEvent,
  }),
  defineEvent("userChanged", {
    ...unannounced,
    audit: audited("user.changed", {
      what: "account",
      target: "userId",
      details: ["name", "isAdmin", "isDisabled", "quotaBytes"],
    }),
    evolve: evolveUserChanged,
    describe: (event, tables) =>
      `Account ${userName(tables, event.userId)} changed${event.isDisabled ? " (disabled)" : ""}`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    timeline: accountEvent,
    changesAccess: true,
  }),
  defineEvent("userLimitsChanged", {
    ...unannounced,
    audit: audited("user.changed", { what: "limits", target: "userId", details: ["entriesMax", "uploadsMax"] }),
    evolve: evolveUserChanged,
    describe: (event, tables) => `Limits of account ${userName(tables, event.userId)} changed`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    timeline: accountEvent,
  }),
  defineEvent("languageSet", {
    ...unannounced,
    audit: "none",
    evolve: evolveLanguageSet,
    describe: (event, tables) => `Language of ${userName(tables, event.userId)} changed`,
  }),
  defineEvent("userDisabled", {
    ...unannounced,
    audit: audited("user.changed", { what: "disabled", target: "userId" }),
    evolve: evolveUserDisabled,
    describe: (event, tables) => `Account ${userName(tables, event.userId)} disabled`,
    changes: ({ userId }) => [{ kind: "account", userId }],
    timeline: accountEvent,
    changesAccess: true,
  }),
  defineEvent("userPasswordChanged", {
    ...unannounced,
    audit: audited("credential.created", { what: "password", target: "userId" }),
    evolve: evolveUserPasswordChanged,
    describe: (event, tables) => `Password of ${userName(tables, event.userId)} changed`,
    incident: ofAccount,
    timeline: accountEvent,
  }),
  defineEvent("userRemoved", {
    ...unannounced,
    audit: audited("user.deleted", { target: "userId", details: ["heirId"] }),
    evolve: evolveUserRemoved,
    describe: (event, tables) =>
      event.heirId === 0
        ? "Account deleted (it had no files)"
        : `Account deleted; its files are now in the folder "${event.folderName}" of ${userName(tables, event.heirId)}`,
    changes: changesOfInheritance,
    timeline: accountEvent,
    notifications: [inheritanceNotification],
    changesAccess: true,
  }),
  defineEvent("entryAdopted", {
    ...aboutFiles,
    audit: "none",
    evolve: evolveEntryAdopted,
    describe: (event, tables) =>
      `${entryName(tables, event.entryId)} moved to the trash of ${userName(tables, event.ownerId)}`,
    changes: ({ entryId }) => [{ kind: "entry", entryId }],
    activity: [],
  }),
  defineEvent("setupTokenIssued", {
    ...unannounced,
    audit: "none",
    evolve: evolveSetupTokenIssued,
    describe: () => "Setup link created",
    timeline: accountEvent,
  }),
  defineEvent("attemptsCounted", {
    ...unannounced,
    audit: "none",
    evolve: evolveAttemptsCounted,
    describe: () => "Sign-in attempts counted",
  }),
  defineEvent("sessionStarted", {
    ...unannounced,
    audit: auditSignIn,
    evolve: evolveSessionStarted,
    describe: (event, tables) =>
      `${userName(tables, event.userId)} signed in ${event.channel === "cli" ? "on the command line" : "in a browser"}`,
    incident: ({ userId, address, client }) => ({ userId, address, subject: client }),
    timeline: accountEvent,
  }),
  defineEvent("officeSessionStarted", {
    ...unannounced,
    audit: auditOfficeSession,
    evolve: evolveOfficeSessionStarted,
    describe: ({ userId }, tables) => `${userName(tables, userId)} opened the office editor`,
  }),
  defineEvent("sessionConfirmed", {
    ...unannounced,
    audit: "none",
    evolve: evolveSessionConfirmed,
    describe: () => "A password was confirmed",
    timeline: accountEvent,
  }),
  defineEvent("sessionUsed", {
    ...unannounced,
    audit: auditSessionUse,
    evolve: evolveSessionUsed,
    describe: () => "Session used",
  }),
  defineEvent("sessionEnded", {
    ...unannounced,
    audit: auditSessionEnd,
    evolve: evolveSessionEnded,
    describe: () => "A session ended",
    changes: ({ tokenSha256 }) => [{ kind: "sessionGone", tokenSha256 }],
    timeline: accountEvent,
  }),
  defineEvent("accountLinkIssued", {
    ...unannounced,
    audit: audited("credential.created", { what: "account_link", target: "userId", details: ["linkKind"] }),
    evolve: evolveAccountLinkIssued,
    describe: (event, tables) =>
      `${event.linkKind === "invitation" ? "Invitation" : "Password reset"} link created for ${userName(tables, event.userId)}`,
    incident: ({ userId, linkKind }) => ({ userId, subject: linkKind }),
  }),
  defineEvent("accountLinkEnded", {
    ...unannounced,
    audit: "none",
    evolve: evolveAccountLinkEnded,
    describe: () => "Password link used or revoked",
  }),
  defineEvent("identityConnected", {
    ...unannounced,
    audit: audited("credential.created", { what: "identity", target: "userId", details: ["issuer"] }),
    evolve: evolveIdentityConnected,
    describe: () => "Identity connected",
    incident: ({ userId, issuer }) => ({ userId, subject: issuer }),
  }),
  defineEvent("identityDisconnected", {
    ...unannounced,
    audit: audited("credential.revoked", { what: "identity", target: "userId", details: ["issuer"] }),
    evolve: evolveIdentityDisconnected,
    describe: () => "Identity disconnected",
    incident: ({ userId, issuer }) => ({ userId, subject: issuer }),
  }),

  defineQuery("getUser", { access: permittedByGateway, answer: getUser, files: "none" }),
  defineQuery("listUsers", { access: permittedByGateway, answer: listUsers, files: "none" }),
  defineQuery("getAccountShares", { access: permittedByGateway, answer: getAccountShares, files: "none" }),
  defineQuery("getSession", { access: permittedByGateway, answer: getSession, files: "none" }),
  defineQuery("listSessions", { access: permittedByGateway, answer: listSessions, files: "none" }),

  defineController("adopted-trash", {
    interval: "purgeIntervalMs",
    dueAtMs: "never",
    decide: (tables) => decideAdoptTrash(tables, adoptedAtOnceMax),
  }),
  defineController("session-expiry", {
    interval: "expiryIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, sessionExpirySet),
    decide: (tables, { atMs }) => decideExpireSessions(tables, { atMs, eventsMax: batchCostMax }),
  }),
];
