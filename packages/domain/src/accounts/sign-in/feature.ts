import { listWords } from "@holdfast/base";
import { audited } from "../../kernel/audit.ts";
import {
  accountEvent,
  clusterChange,
  defineCommand,
  defineEvent,
  defineQuery,
  unannounced,
} from "../../kernel/feature.ts";
import { decided, unchanged } from "../../kernel/refusals.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import { accountCommand, ofAccount } from "../users/declarations.ts";
import {
  decideRemoveAuthenticator,
  decideResealAuthenticator,
  decideSetAuthenticator,
  evolveAuthenticatorSet,
} from "./authenticator.ts";
import { decideBeginSignIn, decideContinueSignIn, decideIssueCode } from "./decide.ts";
import { evolveCodeIssued, evolveProofRefused, evolveSignInBegun, evolveSignInEnded } from "./evolve.ts";
import { decideSetFactors, evolveFactorsSet } from "./factors.ts";
import {
  decideAddPasskey,
  decideRemovePasskey,
  evolvePasskeyAdded,
  evolvePasskeyRemoved,
  evolvePasskeyUsed,
} from "./passkeys.ts";
import { getAuthenticator, getSignIn, listPasskeys } from "./queries.ts";
import { authenticatorTable } from "./state.ts";
import { isTwoFactorRequired, twoFactorPolicyTable } from "./two-factor-policy.ts";

/** Two-factor authentication and passkeys. */
export const signInFeature = [
  defineCommand("beginSignIn", { ...accountCommand, decide: decideBeginSignIn }),
  defineCommand("issueCode", { ...accountCommand, decide: decideIssueCode }),
  defineCommand("continueSignIn", { ...accountCommand, decide: decideContinueSignIn }),
  defineCommand("setCodeWays", { ...accountCommand, decide: decideSetFactors }),
  defineCommand("setAuthenticator", { ...accountCommand, decide: decideSetAuthenticator }),
  defineCommand("resealAuthenticator", { ...accountCommand, decide: decideResealAuthenticator }),
  defineCommand("removeAuthenticator", { ...accountCommand, decide: decideRemoveAuthenticator }),
  defineCommand("addPasskey", { ...accountCommand, decide: decideAddPasskey }),
  defineCommand("removePasskey", { ...accountCommand, decide: decideRemovePasskey }),
  defineCommand("setTwoFactorPolicy", {
    ...accountCommand,
    identify: ({ isRequired }) => [isRequired],
    decide: (tables, { isRequired }) =>
      isRequired === isTwoFactorRequired(tables) ? unchanged : decided({ kind: "twoFactorPolicySet", isRequired }),
  }),

  defineEvent("twoFactorPolicySet", {
    ...unannounced,
    audit: audited("setting.changed", { what: "two_factor", details: ["isRequired"] }),
    evolve: (tables, { isRequired }) => tables.set(twoFactorPolicyTable, [], { isRequired }),
    describe: ({ isRequired }) => `Two-factor authentication is now ${isRequired ? "required" : "optional"}`,
    timeline: clusterChange,
  }),
  defineEvent("signInBegun", {
    ...unannounced,
    audit: "none",
    evolve: evolveSignInBegun,
    describe: (event, tables) =>
      `${userName(tables, event.userId)} entered the correct password; a second factor is required`,
  }),
  defineEvent("codeIssued", {
    ...unannounced,
    audit: "none",
    evolve: evolveCodeIssued,
    describe: (event) => `A sign-in code was sent by ${channelName(event.way)}`,
  }),
  defineEvent("proofRefused", {
    ...unannounced,
    audit: "none",
    evolve: evolveProofRefused,
    describe: () => "A wrong code was entered",
    incident: ({ userId = 0 }) => ({ userId }),
  }),
  defineEvent("signInEnded", {
    ...unannounced,
    audit: "none",
    evolve: evolveSignInEnded,
    describe: () => "A sign-in with two-factor authentication ended",
  }),
  defineEvent("codeWaysSet", {
    ...unannounced,
    audit: audited("user.changed", { what: "code_methods", target: "userId" }),
    evolve: evolveFactorsSet,
    describe: ({ userId, channels }, tables) => {
      const change = channels.length === 0 ? "turned off" : `are now sent by ${listWords(channels.map(channelName))}`;
      return `Sign-in codes for ${userName(tables, userId)} ${change}`;
    },
    incident: ofAccount,
    timeline: accountEvent,
  }),
  defineEvent("authenticatorSet", {
    ...unannounced,
    audit: audited("credential.created", { what: "authenticator", target: "userId" }),
    evolve: evolveAuthenticatorSet,
    describe: (event, tables) => `Authenticator app of ${userName(tables, event.userId)} set up`,
    incident: ofAccount,
  }),
  defineEvent("authenticatorUsed", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { userId, lastStep, recoveryCodes }) => {
      const authenticator = tables.get(authenticatorTable, [userId]);
      if (authenticator === undefined) return;
      tables.set(authenticatorTable, [userId], { ...authenticator, lastStep, recoveryCodes });
    },
    describe: (event, tables) => `Authenticator app or recovery code of ${userName(tables, event.userId)} used`,
  }),
  defineEvent("authenticatorResealed", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { userId, encryptedSeed }) => {
      const authenticator = tables.get(authenticatorTable, [userId]);
      if (authenticator !== undefined) tables.set(authenticatorTable, [userId], { ...authenticator, encryptedSeed });
    },
    describe: () => "Secret of an authenticator app re-encrypted",
  }),
  defineEvent("authenticatorRemoved", {
    ...unannounced,
    audit: audited("credential.revoked", { what: "authenticator", target: "userId" }),
    evolve: (tables, { userId }) => tables.delete(authenticatorTable, [userId]),
    describe: (event, tables) => `Authenticator app of ${userName(tables, event.userId)} removed`,
    incident: ofAccount,
  }),
  defineEvent("passkeyAdded", {
    ...unannounced,
    audit: audited("credential.created", { what: "passkey", target: "userId", details: ["name"] }),
    evolve: evolvePasskeyAdded,
    describe: () => "Passkey added",
    incident: ({ userId, name }) => ({ userId, subject: name }),
  }),
  defineEvent("passkeyUsed", {
    ...unannounced,
    audit: "none",
    evolve: evolvePasskeyUsed,
    describe: () => "Passkey used",
  }),
  defineEvent("passkeyRemoved", {
    ...unannounced,
    audit: audited("credential.revoked", { what: "passkey", target: "userId", details: ["name"] }),
    evolve: evolvePasskeyRemoved,
    describe: () => "Passkey removed",
    incident: ({ userId, name }) => ({ userId, subject: name }),
  }),

  defineQuery("getSignIn", { access: permittedByGateway, answer: getSignIn, files: "none" }),
  defineQuery("getAuthenticator", { access: permittedByGateway, answer: getAuthenticator, files: "none" }),
  defineQuery("listPasskeys", { access: permittedByGateway, answer: listPasskeys, files: "none" }),
];

function channelName(channel: string): string {
  return channel === "sms" ? "SMS" : "e-mail";
}
