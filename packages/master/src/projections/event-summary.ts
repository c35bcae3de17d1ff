import { listWords } from "@holdfast/base";
import { usersTable } from "../domain/accounts/users/state.ts";
import { appPasswordTable } from "../domain/accounts/app-passwords/state.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import { entryTable } from "../domain/files/entries/state.ts";
import type { TableReader } from "../domain/store/tables.ts";
import { byDrill, nodeNames, summariseFleet } from "./fleet-summary.ts";

/**
 * An event as one line for people. Holds no secret: no hash of a password or token, no content. Names are those after
 * the batch.
 */
export function summarise(event: DomainEvent, tables: TableReader): string {
  switch (event.kind) {
    case "clusterInitialised":
      return `Cluster set up: ${event.replication} copies, chunks of ${event.chunkSizeBytes} bytes`;
    case "clusterRecovered":
      return "Cluster recovered from one master or a backup; later changes that only the lost masters knew are gone";
    case "replicaSearchEnded":
      return "After the recovery, every node was searched for chunks that files lack";
    case "folderCreated":
      return `Folder "${event.name}" made`;
    case "fileCreated":
      return `File "${event.name}" made`;
    case "versionCommitted":
      return `${entryName(tables, event.entryId)} has new content of ${event.sizeBytes} bytes`;
    case "versionPurged":
      return `An old version of ${entryName(tables, event.entryId)} given up`;
    case "versionResaved":
      return `${entryName(tables, event.entryId)} saved again with the same content`;
    case "versionsIndexed":
      return `Older versions of ${entryName(tables, event.entryId)} indexed`;
    case "evictionStarted":
      return `Many older versions of ${userName(tables, event.ownerId)} give way to an upload`;
    case "evictionEnded":
      return `Older versions of ${userName(tables, event.ownerId)} have given way`;
    case "versionKept":
      return `A version of ${entryName(tables, event.entryId)} is ${event.isKept ? "kept" : "no longer kept"}`;
    case "copyAdvanced":
      return `The copy ${entryName(tables, event.entryId)} goes on`;
    case "copyEnded":
      return `The copy ${entryName(tables, event.entryId)} is ${event.failure === "" ? "complete" : "incomplete"}`;
    case "entryMoved":
      return event.sourceParentId === event.targetParentId
        ? `"${event.sourceName}" renamed to "${event.targetName}"`
        : `"${event.sourceName}" moved to ${entryName(tables, event.targetParentId)} as "${event.targetName}"`;
    case "entryTrashed":
      return `${entryName(tables, event.entryId)} put into the trash`;
    case "entryRestored":
      return `"${event.targetName}" taken out of the trash`;
    case "entryPurged":
      return `Entry ${event.entryId} deleted for ever`;
    case "trashEmptied":
      return `Trash of ${userName(tables, event.ownerId)} emptied`;
    case "versionChecksummed":
      return "Checksum of a file found out";
    case "archiveKept":
      return `Download of several files by ${userName(tables, event.ownerId)} begun`;
    case "archiveEnded":
      return "Download of several files is over";
    case "chunksFreed":
      return `${event.chunkCount} chunks of a deleted file are not needed any more`;
    case "uploadStarted":
      return `Upload of "${event.name}" started`;
    case "uploadPartStored":
      return `Part ${event.part + 1} of an upload stored (${event.lengthBytes} bytes)`;
    case "uploadGivenUp":
      return "Large upload given up";
    case "uploadPartDropped":
      return `Part ${event.part + 1} of an upload that is over dropped`;
    case "uploadEnded":
      return event.isCommitted ? "Upload finished" : "Upload given up";
    default:
      return (
        summariseAccount(event, tables) ??
        summarisePeople(event, tables) ??
        summariseChunk(event, tables) ??
        summariseFleet(event, tables) ??
        wordsOf(event)
      );
  }
}

function summariseAccount(event: DomainEvent, tables: TableReader): string | undefined {
  switch (event.kind) {
    case "userCreated":
      return `Account ${event.email} made${event.isAdmin ? " (administrator)" : ""}`;
    case "userReplaced":
      return `Account ${userName(tables, event.userId)} set anew`;
    case "userPasswordChanged":
      return `Password of ${userName(tables, event.userId)} changed`;
    case "userDisabled":
      return `Account ${userName(tables, event.userId)} disabled`;
    case "setupTokenIssued":
      return "Set-up link issued";
    case "sessionStarted":
      return `${userName(tables, event.userId)} signed in (${event.channel})`;
    case "sessionEnded":
      return "A session ended";
    case "attemptsCounted":
      return "Attempts to sign in counted";
    case "sessionConfirmed":
      return "Password given again in a session";
    case "appPasswordCreated":
      return `App password "${event.name}" of ${userName(tables, event.userId)} made`;
    case "appPasswordUsed":
      return `App password "${tables.get(appPasswordTable, [event.tokenSha256])?.name ?? ""}" used`;
    case "appPasswordEnded":
      return `App password "${event.name}" of ${userName(tables, event.userId)} ended`;
    case "signInBegun":
      return `${userName(tables, event.userId)} gave the right password; a second proof is needed`;
    case "codeIssued":
      return `A code to sign in was sent by ${event.way === "sms" ? "SMS" : "e-mail"}`;
    case "proofRefused":
      return "A wrong code was entered";
    case "signInEnded":
      return "A sign-in with a second proof is over";
    case "authenticatorSet":
      return `Authenticator app of ${userName(tables, event.userId)} set up`;
    case "authenticatorUsed":
      return `Authenticator app or recovery code of ${userName(tables, event.userId)} used`;
    case "authenticatorRemoved":
      return `Authenticator app of ${userName(tables, event.userId)} removed`;
    case "codeWaysSet":
      return `Codes for ${userName(tables, event.userId)} go by ${listWords(event.channels) || "no way"}`;
    case "messageKept":
      return "A message was kept in the outbox";
    default:
      return undefined;
  }
}

/** An event without a line of its own says its name: "folderCreated" is "Folder created". */
function wordsOf({ kind }: DomainEvent): string {
  const words = kind.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** Describes events of account administration; undefined for others. */
function summarisePeople(event: DomainEvent, tables: TableReader): string | undefined {
  switch (event.kind) {
    case "userChanged":
      return `Account ${userName(tables, event.userId)} changed${event.isDisabled ? " (disabled)" : ""}`;
    case "userLimitsChanged":
      return `Limits of account ${userName(tables, event.userId)} changed`;
    case "userRemoved":
      return event.heirId === 0
        ? "Account without files removed"
        : `Account removed; ${userName(tables, event.heirId)} has "${event.folderName}" now`;
    case "entryAdopted":
      return `${entryName(tables, event.entryId)} came into the trash of ${userName(tables, event.ownerId)}`;
    case "accountLinkIssued":
      return `Link for ${event.linkKind === "invitation" ? "the invitation" : "a new password"} of ${userName(tables, event.userId)} made`;
    case "accountLinkEnded":
      return "Link for a password is over";
    default:
      return undefined;
  }
}

function summariseChunk(event: DomainEvent, tables: TableReader): string | undefined {
  switch (event.kind) {
    case "chunksGranted":
      return `${event.chunks.length} chunks granted to ${event.gateway}`;
    case "chunkPlaced":
      return `Chunk ${event.chunkId} placed on ${nodeNames(tables, event.nodeIds)}`;
    case "replicaPlaced":
      return `${nodeNames(tables, [event.nodeId])} to fetch ${chunkCount(event.chunkIds)} (${event.reason})`;
    case "replicaConfirmed":
      return `${nodeNames(tables, [event.nodeId])} holds ${chunkCount(event.chunkIds)}`;
    case "replicaLost":
      return `${nodeNames(tables, [event.nodeId])} lost ${chunkCount(event.chunkIds)} (${event.reason})${byDrill(event.drillId)}`;
    case "trimOrdered":
      return `Copy of chunk ${event.chunkId} on ${nodeNames(tables, [event.nodeId])} to be removed (${event.reason})`;
    case "replicaTrimmed":
      return `Copy of chunk ${event.chunkId} on ${nodeNames(tables, [event.nodeId])} removed`;
    default:
      return undefined;
  }
}

function chunkCount(chunkIds: readonly number[]): string {
  return chunkIds.length === 1 ? `chunk ${chunkIds[0]}` : `${chunkIds.length} chunks`;
}

function userName(tables: TableReader, userId: number): string {
  return tables.get(usersTable, [userId])?.email ?? `user ${userId}`;
}

function entryName(tables: TableReader, entryId: number): string {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return `entry ${entryId}`;
  return entry.name === "" ? "the root folder" : `"${entry.name}"`;
}
