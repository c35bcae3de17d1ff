import type { DescMethod, DescService, Message, MessageShape } from "@bufbuild/protobuf";
import { AdminService, DriveService, SecurityService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { FleetQueryService, type FleetCommand } from "@holdfast/proto/fleet/v1/fleet";
import { FsckService } from "@holdfast/proto/fsck/v1/fsck";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import type { Need } from "../auth/policy.ts";

/** What a method needs, in some cases depending on the request. */
type MethodNeed<M extends DescMethod> = Need | ((request: MessageShape<M["input"]>) => Need);

/** A method that is missing here is a type error, and would be refused. */
type NeedsOf<S extends DescService> = { readonly [M in keyof S["method"]]: MethodNeed<S["method"][M]> };

const sessionNeeds: NeedsOf<typeof SessionService> = {
  signIn: "nobody",
  getSignInOptions: "nobody",
  beginPasskeySignIn: "nobody",
  finishPasskeySignIn: "nobody",
  sendCode: "nobody",
  continueSignIn: "nobody",
  setUp: "nobody",
  requestPasswordLink: "nobody",
  openAccountLink: "nobody",
  setPasswordByLink: "nobody",
  whoAmI: "read",
  signOut: "person",
  listSessions: "person",
  revokeSession: "person",
  changePassword: "person",
};

const securityNeeds: NeedsOf<typeof SecurityService> = {
  confirmPassword: "person",
  revokeOtherSessions: "person",
  createAppPassword: "confirmedPerson",
  listAppPasswords: "person",
  endAppPassword: "person",
  listPasskeys: "person",
  preparePasskey: "confirmedPerson",
  addPasskey: "confirmedPerson",
  removePasskey: "confirmedPerson",
  getProviderConnection: "person",
  connectProvider: "confirmedPerson",
  disconnectProvider: "confirmedPerson",
  listHistory: "person",
  getAuthenticator: "person",
  prepareAuthenticator: "confirmedPerson",
  setAuthenticator: "confirmedPerson",
  removeAuthenticator: "confirmedPerson",
};

const driveNeeds: NeedsOf<typeof DriveService> = {
  getEntry: "read",
  search: "read",
  listFolder: "read",
  getUsage: "read",
  watch: "read",
  createFolder: "write",
  moveEntry: "write",
  copyEntry: "write",
  getCopy: "read",
  getFileHashes: "read",
  listVersions: "read",
  restoreVersion: "write",
  // A version that is not pinned can be pushed out.
  keepVersion: ({ isKept }) => (isKept ? "write" : "purge"),
  purgeVersion: "purge",
  trashEntry: "write",
  purgeEntry: "purge",
  startUpload: "write",
  putFiles: "write",
  getUpload: "write",
  listUploads: "write",
  commitUpload: "write",
  abortUpload: "write",
  listLargest: "readAll",
  listTrash: "readAll",
  restoreEntry: "writeAll",
  emptyTrash: "purgeAll",
};

const adminNeeds: NeedsOf<typeof AdminService> = {
  getStatus: "administrator",
  watchStatus: "administrator",
  listEvents: "administrator",
  // A thief would make an administrator, or take over somebody else's account.
  createUser: ({ isAdmin, isForced }) => (isAdmin || isForced ? "confirmedAdministrator" : "administrator"),
  listUsers: "administrator",
  sendTestMessage: "administrator",
  // With a link from there anybody's password can be changed.
  listOutbox: ({ withTexts }) => (withTexts ? "confirmedAdministrator" : "administrator"),
  inviteUser: ({ isAdmin }) => (isAdmin ? "confirmedAdministrator" : "administrator"),
  changeUser: ({ isAdmin }) => (isAdmin === true ? "confirmedAdministrator" : "administrator"),
  setCodeWays: "confirmedAdministrator",
  removeUser: "confirmedAdministrator",
  endUserSessions: "administrator",
  createPasswordLink: "confirmedAdministrator",
  changeFleet: ({ command }) => (isForced(command) || givesKeys(command) ? "confirmedAdministrator" : "administrator"),
  createJoinToken: (request) => (request.givesKeys ? "confirmedAdministrator" : "administrator"),
  listLocalNodes: "administrator",
  startLocalNode: "administrator",
  stopLocalNode: "administrator",
};

/** Forced orders are carried out although files may be lost, or unreadable for some time. */
function isForced(order: FleetCommand | undefined): boolean {
  const value = order?.command.value;
  return value !== undefined && "isForced" in value && value.isForced;
}

/** Whoever controls a master's or a gateway's machine controls the cluster. */
function givesKeys(order: FleetCommand | undefined): boolean {
  const command = order?.command;
  if (command?.case === "setRoles") return command.value.master === true || command.value.gateway === true;
  return command?.case === "issueJoinToken" && command.value.givesKeys;
}

const fleetQueryNeeds: NeedsOf<typeof FleetQueryService> = {
  getFleet: "administrator",
  predict: "administrator",
  getWeakest: "administrator",
  getHistory: "administrator",
  getChunkLedger: "administrator",
};

const fsckNeeds: NeedsOf<typeof FsckService> = {
  getFsckStatus: "administrator",
  listUnreadable: "administrator",
  listOrphans: "administrator",
  giveUp: "confirmedAdministrator",
  freeOrphans: "confirmedAdministrator",
};

/** The page's own files and `/healthz`, `/readyz` and `/metrics` are for everybody. */
const routeNeeds = {
  BeginSingleSignOn: "nobody",
  FinishSingleSignOn: "nobody",
  EndProviderSessions: "nobody",
  PutFile: "write",
  PutPart: "write",
  PostArchive: "read",
  GetArchive: "read",
  GetContent: "read",
  GetThumbnail: "read",
  GetTags: "read",
  // It checks a token of its own.
  GetClusterMetrics: "nobody",
  GetMetricsToken: "administrator",
  PostBackup: "confirmedAdministrator",
} as const satisfies Readonly<Record<string, Need>>;

/** Names of the plain HTTP routes. A route without a need is a type error. */
export type RouteName = keyof typeof routeNeeds;

/** What a plain HTTP route needs. */
export function needOfRoute(name: RouteName): Need {
  return routeNeeds[name];
}

type AnyNeed = Need | ((request: Message) => Need);

function methodsOf<S extends DescService>(service: S, needs: NeedsOf<S>): readonly (readonly [string, AnyNeed])[] {
  return service.methods.flatMap((method) => {
    // Only the method's own requests are passed to it.
    const need = (needs as Readonly<Record<string, AnyNeed>>)[method.localName];
    return need === undefined ? [] : [[`/${service.typeName}/${method.name}`, need] as const];
  });
}

const needByPath: ReadonlyMap<string, AnyNeed> = new Map([
  ...methodsOf(SessionService, sessionNeeds),
  ...methodsOf(SecurityService, securityNeeds),
  ...methodsOf(DriveService, driveNeeds),
  ...methodsOf(AdminService, adminNeeds),
  ...methodsOf(FleetQueryService, fleetQueryNeeds),
  ...methodsOf(FsckService, fsckNeeds),
  ...methodsOf(OverviewService, { getOverview: "administrator" }),
]);

/** Paths of all Connect methods. */
export const methodPaths: ReadonlySet<string> = new Set(needByPath.keys());

/** What a Connect method needs; undefined = nobody may call it. `request`: undefined for a stream. */
export function needOfMethod(path: string, request: Message | undefined): Need | undefined {
  const need = needByPath.get(path);
  if (typeof need !== "function") return need;
  return request === undefined ? undefined : need(request);
}
