import { create, type DescMethod } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { permissionOfMethod, servedMethods } from "../../api/connect-routes.ts";
import { apiRoutes } from "../../api/routes/mount.ts";
import type { Permission } from "../../auth/policy.ts";
import { davMethods } from "../../webdav/serve.ts";
import { callMethod, sendRequest, type RawAnswer, type RawRequest } from "./raw-call.ts";
import { canName, requestsNaming, type FieldValues } from "./requests-naming.ts";
import { syncTargets } from "./sync-targets.ts";
import { victimFileName, victimFolderName, type Victim } from "./victim.ts";

/** A method or route, with requests that name what is the victim's. */
export interface Target {
  readonly name: string;
  readonly permission: Permission;
  /** Whether it is about something that has an id or a path. */
  readonly isAboutThings: boolean;
  readonly requests: readonly ((to: RawRequest) => Promise<RawAnswer>)[];
}

/** Everything that the gateway serves, so that a new method or route can't be forgotten. */
export function everyTarget(victim: Victim): readonly Target[] {
  return [
    ...apiRoutes.map((route) => routeTarget(route, victim)),
    ...davMethods.map((method) => davTarget(method)),
    ...syncTargets(victim),
    ...servedMethods.map(({ method }) => methodTarget(method, victim)),
  ];
}

/** What intruders put into fields that can't name anything of the victim's. */
const ownValues: FieldValues = [
  // The gateway then draws one. A malformed or a used one would be refused before anybody asks about access.
  [/^request_id$/, [""]],
  [/^upload_id$/, ["ef".repeat(16)]],
  [/^email$/, ["mallory@example.org"]],
  // The third account, so that a request to share would succeed if it were allowed.
  [/^grantee_ids?$/, ["3"]],
  [/^grantee_names?$/, ["eve@example.org"]],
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

/** Puts the victim's ids wherever an address has one. */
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
        const address = `${addressOf(id)}?${new URLSearchParams({ parent, name: victimFileName, conflict: "replace" })}`;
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

/** Names the victim's file as the source and as the destination, directly and from above the root. */
function davTarget(method: string): Target {
  const file = `${encodeURIComponent(victimFolderName)}/${victimFileName}`;
  const body = davBodies[method];
  const pairs = [
    [`/dav/${file}`, "/dav/taken"],
    [`/dav/..%2F${file}`, "/dav/taken"],
    ...(method === "COPY" || method === "MOVE" ? [["/dav/taken", `/dav/..%2F${file}`] as const] : []),
  ] as const;
  return {
    name: `WebDAV ${method}`,
    permission: "read",
    // Only an app password gets further than a stranger. The access table shows that it does.
    isAboutThings: false,
    requests: pairs.map(
      ([path, Destination]) =>
        (to: RawRequest) =>
          sendRequest(to, path, { method, headers: { Destination }, ...(body === undefined ? {} : { body }) }),
    ),
  };
}
