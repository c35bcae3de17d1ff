import { HoldfastError, itemPath, roleName, roles } from "@holdfast/base";
import type { AccessRequest } from "@holdfast/proto/master/v1/access_requests";
import { AccessRequestService } from "@holdfast/proto/sharing/v1/access_requests";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, formatTime, isoTime } from "../../output.ts";
import { entryAt, remoteEntry } from "../../remote-path.ts";
import { edgeClient, openSession } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, oneOf, type Value } from "../../values.ts";
import { profileDocument, profileLabel } from "./share-words.ts";

const roleValue = oneOf("viewer", "commenter", "editor", "manager");
const pathArgument = { value: remoteEntry, help: "a file or a folder" } as const;
const requestArguments = {
  path: pathArgument,
  email: { value: anyText("EMAIL", "grantee"), help: "the e-mail address of the person who requested access" },
} as const;

/** Parses the URL from "Copy link", and returns the id of its item. */
const itemUrl: Value<bigint> = {
  name: "URL",
  parse(text) {
    const id = /\/open\/(\d{1,15})\/?(?:[?#].*)?$/.exec(text)?.[1];
    if (id === undefined)
      throw new UsageError(`"${text}" is not the link to an item. Such a link ends with /open/NUMBER.`);
    return BigInt(id);
  },
};

export const shareUrl = defineCommand({
  name: "share url",
  summary: "print the link to an item for people who already have access",
  details:
    'The link gives nobody access, and keeps working if the item is renamed or moved. For a public link, use "holdfast link create".',
  arguments: { path: pathArgument },
  examples: ["holdfast share url /Trips"],
  async run({ path }, { output }) {
    const session = await openSession();
    const url = `${session.profile.server}/${itemPath((await entryAt(session, path)).entryId)}`;
    output.document({ path, url });
    output.line(url);
  },
});

export const shareRequest = defineCommand({
  name: "share request",
  summary: "ask the owner of an item for access",
  arguments: { url: { value: itemUrl, help: 'a link from "Copy link" or "holdfast share url"' } },
  options: {
    role: { value: roleValue, default: "viewer", help: "the role that you need" },
    message: { value: anyText(), help: "a message for the owner" },
  },
  examples: ["holdfast share request https://drive.example.org/open/42 --role editor"],
  async run({ url: entryId, role, message = "" }, { output, signal }) {
    const client = edgeClient(AccessRequestService, (await openSession()).profile);
    await sendChange(client.requestAccess, { entryId, role: roles[role], message }, signal);
    output.document({ entryId: String(entryId), role });
    output.line("If the item exists, its owner will receive your request. You will be notified if you get access.");
  },
});

export const shareRequestsLs = defineCommand({
  name: "share requests ls",
  summary: "list the pending access requests that you can answer",
  arguments: { path: { ...pathArgument, default: "/", help: "a file or a folder, or / for all requests" } },
  examples: ["holdfast share requests ls"],
  async run({ path }, { output }) {
    const { requests } = await openRequests(path);
    output.document({ requests: requests.map(requestDocument) });
    const rows = requests.map((request) => [
      request.path,
      profileLabel(request.requester),
      roleName(request.role),
      formatTime(request.requestedAtMs),
      request.message,
    ]);
    const table = formatTable(["ITEM", "FROM", "ROLE", "REQUESTED", "MESSAGE"], rows);
    output.line(rows.length === 0 ? "There are no pending access requests." : table);
  },
});

export const shareRequestsGrant = defineCommand({
  name: "share requests grant",
  summary: "give a person the access that they requested",
  arguments: requestArguments,
  options: { role: { value: roleValue, default: "viewer", help: "the role to grant" } },
  examples: ["holdfast share requests grant /Trips jonna@example.org --role editor"],
  async run({ path, email, role }, { output, signal }) {
    const { client, key } = await findRequest(path, email);
    await sendChange(client.grantAccessRequest, { ...key, role: roles[role] }, signal);
    output.document({ path, email, role });
    output.line(`${path} is now shared with ${email} as ${role}.`);
  },
});

export const shareRequestsDecline = defineCommand({
  name: "share requests decline",
  summary: "decline an access request without notifying the person",
  arguments: requestArguments,
  examples: ["holdfast share requests decline /Trips jonna@example.org"],
  async run({ path, email }, { output, signal }) {
    const { client, key } = await findRequest(path, email);
    await sendChange(client.declineAccessRequest, key, signal);
    output.document({ path, email });
    output.line(`The request from ${email} was declined.`);
  },
});

/** Loads the pending requests for an item, or all of them for the path "/". */
async function openRequests(path: string) {
  const session = await openSession();
  const client = edgeClient(AccessRequestService, session.profile);
  const entryId = path === "/" ? 0n : (await entryAt(session, path)).entryId;
  const { requests } = await withRetries(() => client.listAccessRequests({ entryId }));
  return { client, entryId, requests };
}

/** Finds a person's pending request for an item. Errors: `notFound`. */
async function findRequest(path: string, email: string) {
  const { client, entryId, requests } = await openRequests(path);
  const requester = requests.find(
    (request) => request.entryId === entryId && request.requester?.email.toLowerCase() === email.toLowerCase(),
  )?.requester;
  if (requester === undefined)
    throw new HoldfastError(
      "notFound",
      `${email} has no pending request for ${path}. To list the requests, run "holdfast share requests ls".`,
    );
  return { client, key: { entryId, requesterId: requester.id } };
}

function requestDocument(request: AccessRequest) {
  return {
    entryId: String(request.entryId),
    path: request.path,
    from: profileDocument(request.requester),
    role: roleName(request.role),
    message: request.message,
    requestedAt: isoTime(request.requestedAtMs),
    expiresAt: isoTime(request.expiresAtMs),
  };
}
