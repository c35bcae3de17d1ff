/**
 * Builds and parses actors. An actor is the text with which the event log records who caused a change, such as
 * "user:7". Stored logs contain these texts, so their format must not change.
 */
import { ByteReader } from "./bytes/byte-reader.ts";

const prefixes = {
  user: "user:",
  link: "link:",
  node: "node:",
  gateway: "gateway:",
  controller: "controller:",
} as const;

const userPattern = new RegExp(`^${prefixes.user}([0-9]{1,15})$`);
const linkPattern = new RegExp(`^${prefixes.link}([0-9]{1,15})$`);

/** The actors of tasks that are not attributed to a particular user or process. */
export const taskActors = {
  setup: "setup",
  signIn: "sign-in",
  directory: "directory",
  /** The regular check with the single sign-on provider. */
  provider: "provider",
  /** The task that re-encrypts stored secrets with the current key. */
  reencryption: "sealing",
  messages: "messages",
  supervisor: "supervisor",
  /** The job that writes the audit log, and the reports of reads. The log does not record this actor's changes. */
  auditLog: "audit-log",
  /** A restore, a recovery or a rollback. */
  recovery: "recovery",
  /** The actor of a command whose effect is only predicted. Such a command is never committed. */
  prediction: "prediction",
} as const;

/** Returns the actor for a signed-in user. */
export function userActor(userId: number | bigint): string {
  return `${prefixes.user}${userId}`;
}

/** Returns the actor for a visitor of a public link. */
export function linkActor(linkId: number | bigint): string {
  return `${prefixes.link}${linkId}`;
}

/** Returns the actor for a storage node. */
export function nodeActor(nodeId: number): string {
  return `${prefixes.node}${nodeId}`;
}

/** Returns the actor for a gateway's own commands. */
export function gatewayActor(name: string): string {
  return `${prefixes.gateway}${name}`;
}

/** Returns the actor for a controller of the leading master. */
export function controllerActor(name: string): string {
  return `${prefixes.controller}${name}`;
}

/** Returns whether an actor is of the given kind. */
export function isActorOfKind(actor: string, kind: keyof typeof prefixes): boolean {
  return actor.startsWith(prefixes[kind]);
}

/** Returns the user id in an actor, or undefined if the actor is not a user. No user has the id 0. */
export function userIdOfActor(actor: string): number | undefined {
  const userId = Number(userPattern.exec(actor)?.[1]);
  return userId > 0 ? userId : undefined;
}

/** Returns the link id in an actor, or undefined if the actor is not the visitor of a link. */
export function linkIdOfActor(actor: string): number | undefined {
  const linkId = Number(linkPattern.exec(actor)?.[1]);
  return linkId > 0 ? linkId : undefined;
}

/**
 * Returns the device id of an app password or S3 key, given the hash of its secret. The id comes from the first six
 * bytes of the hash, and is never 0.
 */
export function deviceIdOf(tokenSha256: Uint8Array): number {
  return new ByteReader(tokenSha256).bigEndian(6) + 1;
}

/** Returns the controller's name in an actor, or undefined if the actor is not a controller. */
export function controllerNameOfActor(actor: string): string | undefined {
  return isActorOfKind(actor, "controller") ? actor.slice(prefixes.controller.length) : undefined;
}
