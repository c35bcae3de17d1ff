/** The lines of the audit log for sessions, app passwords and S3 keys. */
import { deviceIdOf, type AuditAction } from "@holdfast/base";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import type { AuditRule } from "../../kernel/audit.ts";
import type { EventOf } from "../../kernel/events.ts";
import { sessionTable } from "../../kernel/sessions.ts";

/** The line for a sign-in. It has the `sessionId` that the session's later lines have. */
export const auditSignIn: AuditRule<EventOf<"sessionStarted">> = (event) => {
  const { userId, tokenSha256, address, channel, client } = event;
  const actor = { userId, sessionId: deviceIdOf(tokenSha256), address };
  return { action: "sign_in.succeeded", actor, details: { channel, client } };
};

/** The line for a session that a user has opened for the office server. */
export const auditOfficeSession: AuditRule<EventOf<"officeSessionStarted">> = ({ userId, tokenSha256 }) => ({
  action: "credential.created",
  targetId: userId,
  details: { what: "office_session", sessionId: deviceIdOf(tokenSha256) },
});

/** The line for a session that was signed out, was revoked or has expired. */
export const auditSessionEnd: AuditRule<EventOf<"sessionEnded">> = ({ tokenSha256 }, tables) => ({
  action: "session.ended",
  targetId: tables.get(sessionTable, [tokenSha256])?.userId,
  details: { sessionId: deviceIdOf(tokenSha256) },
});

/** A session gets a line when it is used from another address than before. */
export const auditSessionUse: AuditRule<EventOf<"sessionUsed">> = ({ tokenSha256, address }, tables) => {
  const session = tables.get(sessionTable, [tokenSha256]);
  if (session === undefined || address === (session.lastAddress || session.address)) return undefined;
  return { action: "credential.used", actor: { userId: session.userId, sessionId: deviceIdOf(tokenSha256), address } };
};

/** An app password or S3 key gets a line when it is first used, and when it is used from another address than before. */
export const auditDeviceUse: AuditRule<EventOf<"appPasswordUsed">> = ({ tokenSha256, address }, tables) => {
  const password = tables.get(appPasswordTable, [tokenSha256]);
  if (password === undefined || (password.lastUsedAtMs !== 0 && address === password.lastAddress)) return undefined;
  return { action: "credential.used", actor: { userId: password.userId, deviceId: deviceIdOf(tokenSha256), address } };
};

type DeviceEvent = Pick<EventOf<"appPasswordCreated">, "tokenSha256" | "userId" | "name"> &
  Partial<Pick<EventOf<"appPasswordCreated">, "folderId" | "isReadOnly">>;

/** Returns the rule for an event that creates or revokes an app password or an S3 key. */
export function auditDevice(action: AuditAction, what: "app_password" | "s3_key"): AuditRule<DeviceEvent> {
  return ({ tokenSha256, userId, name, folderId, isReadOnly }) => ({
    action,
    entryId: folderId,
    targetId: userId,
    details: { what, name, deviceId: deviceIdOf(tokenSha256), isReadOnly },
  });
}
