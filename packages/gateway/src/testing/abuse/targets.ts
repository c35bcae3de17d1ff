import { create, type DescMethod } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { permissionOfMethod, servedMethods } from "../../api/connect-routes.ts";
import { apiRoutes } from "../../api/routes/mount.ts";
import type { Permission } from "../../auth/policy.ts";
import { tools } from "../../mcp/tools.ts";
import { davMethods } from "../../webdav/serve.ts";
import { wopiOperations } from "../../wopi/operations.ts";
import { mcpHeaders } from "../assistant.ts";
import { callMethod, sendRequest, type RawAnswer, type RawRequest } from "./raw-call.ts";
import { canName, requestsNaming, type FieldValues } from "./requests-naming.ts";
import { syncTargets } from "./sync-targets.ts";
import { victimFileName, type Victim } from "./victim.ts";

/** A method or route, with requests that refer to the victim's data. */
export interface Target {
  readonly name: string;
  readonly permission: Permission;
  /** Whether its requests refer to something by id or by path. */
  readonly isAboutThings: boolean;
  readonly requests: readonly ((to: RawRequest) => Promise<RawAnswer>)[];
}

/** Returns a target for every method and route that the gateway serves, so that new ones are covered automatically. */
export function everyTarget(victim: Victim): readonly Target[] {
  return [
    ...apiRoutes.map((route) => routeTarget(route, victim)),
    ...davMethods.map((method) => davTarget(method, victim)),
    ...syncTargets(victim),
    ...[...wopiOperations.keys()].map((operation) => wopiTarget(operation, victim)),
    ...Object.entries(tools).map(([name, tool]) => mcpTarget(name, tool, victim)),
    ...servedMethods.map(({ method }) => methodTarget(method, victim)),
  ];
}

/** The values that attackers use for fields that cannot refer to the victim's data. */
const ownValues: FieldValues = [
  // The gateway generates an id if it is empty. A malformed or reused id would be refused before access is checked.
  [/^request_id$/, [""]],
  // Mention the first account, which can see the victim's comments.
  [/^mentioned_user_ids$/, ["1"]],
  [/^upload_id$/, ["ef".repeat(16)]],
  [/^email$/, ["mallory@example.org"]],
  // Use the third account's id, so that a sharing request can fail only because it is not allowed.
  [/^(grantee_ids?|requester_id)$/, ["3"]],
  [/^(grantee_names?|guest_emails)$/, ["eve@example.org"]],
  [/password$/, ["battery staple"]],
  [/^channel$/, ["cli"]],
  [/^way$/, ["email"]],
  [/^code$/, ["123456"]],
];

function methodTarget(method: DescMethod, { ids, others }: Victim): Target {
  const path = `/${method.parent.typeName}/${method.name}`;
  const permission = must(permissionOfMethod(path, create(method.input)), "every method says what it needs");
  const requests = requestsNaming(method.input, [...ids, ...others], ownValues);
  return {
    name: method.name,
    permission,
    isAboutThings: canName(method.input, ids),
    requests: requests.map((request) => (to: RawRequest) => callMethod(to, method, request)),
  };
}

/** Builds requests for a route, with the victim's ids wherever its URL takes an id. */
function routeTarget({ name, requires, methods, pattern }: (typeof apiRoutes)[number], victim: Victim): Target {
  const addressOf = (id: string): string =>
    pattern.source
      .slice(1, -1)
      .replaceAll("\\/", "/")
      .replaceAll(/\(\?:[^)]*\)\?/g, "")
      .replace(/\([^)]*\)/, id)
      .replaceAll(/\([^)]*\)/g, "0");
  const requests = new Map<string, (to: RawRequest) => Promise<RawAnswer>>();
  const entryIds = victim.entryIds.map(String);
  for (const method of methods)
    for (const id of [...entryIds, victim.uploadId, victim.archiveId])
      for (const parent of entryIds) {
        // A delta has ten new bytes, as many as the body. The range is long enough to contain a secret.
        const delta = { base: parent, segments: method === "PUT" ? "0-19,10" : "0-19" };
        const query = new URLSearchParams({ parent, name: victimFileName, conflict: "replace", ...delta });
        const address = `${addressOf(id)}?${query}`;
        const body = method === "POST" ? JSON.stringify({ entryIds: [parent] }) : "taken over";
        const init = method === "GET" || method === "HEAD" ? { method } : { method, body };
        requests.set(`${method} ${address}`, async (to) => sendRequest(to, address, init));
      }
  return {
    name,
    permission: requires,
    isAboutThings: pattern.source.includes("("),
    requests: [...requests.values()],
  };
}

const davBodies: Readonly<Record<string, string>> = {
  PUT: "taken over",
  PROPPATCH: '<propertyupdate xmlns="DAV:"><set><prop><taken/></prop></set></propertyupdate>',
  LOCK: '<lockinfo xmlns="DAV:"><lockscope><shared/></lockscope><locktype><write/></locktype></lockinfo>',
};

/**
 * Builds WebDAV requests with the victim's file as the source and as the destination, both directly and through "..".
 */
function davTarget(method: string, { filePath }: Victim): Target {
  const file = encodeURI(filePath);
  const body = davBodies[method];
  const pairs = [
    [`/dav/${file}`, "/dav/taken"],
    [`/dav/..%2F${file}`, "/dav/taken"],
    ...(method === "COPY" || method === "MOVE" ? [["/dav/taken", `/dav/..%2F${file}`] as const] : []),
  ] as const;
  return {
    name: `WebDAV ${method}`,
    permission: "read",
    // Every credential except an app password is refused outright. The access table tests that app passwords work.
    isAboutThings: false,
    requests: pairs.map(
      ([path, Destination]) =>
        (to: RawRequest) =>
          sendRequest(to, path, { method, headers: { Destination }, ...(body === undefined ? {} : { body }) }),
    ),
  };
}

/** Builds a WOPI request for the victim's file, with the attacker's credential as the access token. */
function wopiTarget(operation: string, { wopiPath }: Victim): Target {
  const [, method = "", suffix = "", override = ""] = /^(\w+)(\S*) ?(.*)$/.exec(operation) ?? [];
  const headers = { "X-WOPI-Override": override, "X-WOPI-Lock": "taken" };
  const parts = { method, headers, ...(override === "PUT" && { body: "taken over" }) };
  const send = (to: RawRequest) =>
    sendRequest(to, `${wopiPath}${suffix}?access_token=${encodeURIComponent(to.credential ?? "")}`, parts);
  // Every credential except a token for this file is refused outright.
  return { name: `WOPI ${operation}`, permission: "read", isAboutThings: false, requests: [send] };
}

/** Calls a tool with the victim's path in each argument that takes a path. */
function mcpTarget(name: string, { inputSchema, effect }: (typeof tools)[string], { filePath }: Victim): Target {
  const paths = [filePath, `../${filePath}`, filePath.slice(0, Math.max(0, filePath.lastIndexOf("/")))];
  // Tools create missing folders, so any other new path would only be created among the attacker's own files.
  const newPaths = [...paths, `${filePath}/taken`].filter((path) => /^(\.\.|Shared with me)\//.test(path));
  const inputs: Readonly<Record<string, readonly object[]>> = {
    search: paths.map((path) => ({ path, query: "canary" })),
    write: newPaths.map((path) => ({ path, text: "taken over" })),
    create_folder: newPaths.map((path) => ({ path })),
  };
  const transfers = [...paths.map((from) => ({ from, to: "taken" })), ...newPaths.map((to) => ({ from: "taken", to }))];
  const chosen = inputs[name] ?? ("from" in inputSchema.shape ? transfers : paths.map((path) => ({ path })));
  const requests = chosen.map((input) => (to: RawRequest) => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params: { name, arguments: input } });
    return sendRequest(to, "/mcp", { method: "POST", headers: mcpHeaders, body });
  });
  return { name: `MCP ${name}`, permission: effect === "reads" ? "read" : "write", isAboutThings: false, requests };
}

/** Whether a target exists below the URL of a public link. */
export async function isServedBelow(origin: string, requests: Target["requests"]): Promise<boolean> {
  const answer = await requests[0]?.({ origin, credential: undefined, ip: "10.0.0.3" });
  return answer?.body.includes("There is nothing at this address") !== true;
}
