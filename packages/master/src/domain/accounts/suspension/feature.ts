import { must, ok, toHex, type AccountPrincipal } from "@holdfast/base";
import {
  ListSuspendedResponseSchema,
  type ListSuspendedResponse,
  type SuspendedCredential,
} from "@holdfast/proto/master/v1/master";
import { LinkState } from "@holdfast/proto/model/v1/link";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import { viewOf } from "../../files/entries/access.ts";
import { entryWithFolderPath } from "../../files/entries/shown.ts";
import { managedLink, stateOf } from "../../files/links/access.ts";
import { linkIdsOf, linkTable } from "../../files/links/state.ts";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import type { EventOf } from "../../kernel/events.ts";
import {
  accountEvent,
  batchCostMax,
  clusterChange,
  defineCommand,
  defineEvent,
  defineQuery,
  unannounced,
  type Resource,
  type Slices,
} from "../../kernel/feature.ts";
import { decided, invalid, notFound } from "../../kernel/refusals.ts";
import { wholeAccount } from "../../kernel/resources.ts";
import { currentEpoch, isSuspended, suspensionTable } from "../../kernel/suspension.ts";
import { userName } from "../../kernel/users.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { appPasswordsOf, isS3Key } from "../app-passwords/decide.ts";
import { evolveAccessResumed, evolveAccessSuspended, evolveRecordsCompared, evolveRecoveryNoted } from "./suspend.ts";

const linkIdPrefix = "link-";
/** The id of an app password is the beginning of its hash. */
const appPasswordIdBytes = 8;
/** Links that are read before other work gets a turn. */
const sliceLinks = 200;

const suspensionEvent = { ...unannounced, since: "isolation" } as const;

/** Suspension of credentials after a restore that may have lost revocations, and their confirmation (ADR 80). */
export const suspensionFeature = [
  defineCommand("confirmSuspended", {
    since: "isolation",
    onFullDisk: "allow",
    identify: ({ credentialIds }) => [credentialIds],
    access: ({ credentialIds }) => ({ confirmed: ownCredentials(credentialIds) }),
    decide: (_tables, _command, { confirmed }) => decided({ kind: "credentialsConfirmed", ...confirmed }),
  }),

  defineEvent("recoveryNoted", {
    ...suspensionEvent,
    evolve: evolveRecoveryNoted,
    describe: () => "The position from which the cluster continues was noted",
  }),
  defineEvent("recordsCompared", {
    ...suspensionEvent,
    evolve: evolveRecordsCompared,
    describe: ({ areNewer }) =>
      `A machine's recovery records are ${areNewer ? "newer" : "not newer"} than the recovery`,
  }),
  defineEvent("accessSuspended", {
    ...suspensionEvent,
    evolve: evolveAccessSuspended,
    describe: () => "Links, app passwords, S3 keys and sessions were suspended",
    timeline: () => ({ kind: "failure", severity: "warning", detail: "revocations may have been lost" }),
  }),
  defineEvent("accessResumed", {
    ...suspensionEvent,
    evolve: evolveAccessResumed,
    describe: () => "The suspension was lifted, because no revocation was lost",
    timeline: clusterChange,
  }),
  defineEvent("credentialsConfirmed", {
    ...suspensionEvent,
    evolve: evolveCredentialsConfirmed,
    describe: ({ userId }, tables) => `${userName(tables, userId)} confirmed suspended links or keys`,
    changes: ({ userId }) => [{ kind: "personalList", userId, list: "appPasswords" }],
    timeline: accountEvent,
  }),

  defineQuery("listSuspended", {
    access: () => ({ account: wholeAccount }),
    answer: (tables, _request, { account, nowMs }) => listSuspended(tables, account, nowMs),
    files: "none",
  }),
];

/** App passwords of the principal, and links that they manage. Errors: `notFound`, `denied`, `invalidArgument`. */
function ownCredentials(credentialIds: readonly string[]): Resource<Omit<EventOf<"credentialsConfirmed">, "kind">> {
  return (tables, principal) => {
    const account = wholeAccount(tables, principal);
    if (!account.ok) return account;
    if (credentialIds.length > batchCostMax) return invalid(`Confirm at most ${batchCostMax} links and keys at once`);
    const { userId } = account.value;
    const ownHashes = new Map(appPasswordsOf(tables, userId).map((hash) => [appPasswordIdOf(hash), hash]));
    const tokenHashes: Uint8Array[] = [];
    const linkIds: number[] = [];
    for (const credentialId of credentialIds) {
      const hash = ownHashes.get(credentialId);
      const linkId = /^link-\d{1,15}$/.test(credentialId) ? Number(credentialId.slice(linkIdPrefix.length)) : 0;
      if (hash !== undefined) tokenHashes.push(hash);
      else if (managedLink(linkId)(tables, principal).ok) linkIds.push(linkId);
      else return notFound("The link, app password or S3 key");
    }
    return ok({ userId, tokenHashes, linkIds });
  };
}

function evolveCredentialsConfirmed(tables: Tables, { tokenHashes, linkIds }: EventOf<"credentialsConfirmed">): void {
  const accessEpoch = currentEpoch(tables);
  for (const hash of tokenHashes) {
    const appPassword = must(tables.get(appPasswordTable, [hash]), "a confirmed app password exists");
    tables.set(appPasswordTable, [hash], { ...appPassword, accessEpoch });
  }
  for (const linkId of linkIds) {
    const link = must(tables.get(linkTable, [linkId]), "a confirmed link exists");
    tables.set(linkTable, [linkId], { ...link, accessEpoch });
  }
}

/** Leaves out what would not work anyway, such as expired keys and the links of files in the trash. */
function* listSuspended(tables: TableReader, account: AccountPrincipal, nowMs: number): Slices<ListSuspendedResponse> {
  const credentials: PlainOf<SuspendedCredential>[] = [];
  for (const hash of appPasswordsOf(tables, account.userId)) {
    const found = must(tables.get(appPasswordTable, [hash]), "a listed app password exists");
    const { name, createdAtMs, expiresAtMs } = found;
    const kind = isS3Key(tables, hash) ? "s3Key" : "appPassword";
    if (isSuspended(tables, found) && (expiresAtMs === 0 || expiresAtMs > nowMs))
      credentials.push({ credentialId: appPasswordIdOf(hash), kind, name, createdAtMs, linkId: 0 });
  }
  const view = viewOf(tables, account);
  const linkIds = (tables.get(suspensionTable, [])?.validFromEpoch ?? 0) === 0 ? [] : linkIdsOf(tables, 0);
  for (const [position, linkId] of linkIds.entries()) {
    if (position % sliceLinks === sliceLinks - 1) yield;
    if (!isSuspended(tables, must(tables.get(linkTable, [linkId]), "a listed link exists"))) continue;
    const link = managedLink(linkId)(tables, account);
    if (!link.ok || stateOf(tables, link.value, nowMs) !== LinkState.SUSPENDED) continue;
    const { entry, folderPath = "" } = entryWithFolderPath(tables, view, link.value.entryId) ?? {};
    const name = `${folderPath === "/" ? "" : folderPath}/${entry?.name ?? ""}`;
    const { createdAtMs } = link.value;
    credentials.push({ credentialId: `${linkIdPrefix}${linkId}`, kind: "link", name, createdAtMs, linkId });
  }
  return messageOf(ListSuspendedResponseSchema, { credentials });
}

function appPasswordIdOf(tokenSha256: Uint8Array): string {
  return toHex(tokenSha256.subarray(0, appPasswordIdBytes));
}
