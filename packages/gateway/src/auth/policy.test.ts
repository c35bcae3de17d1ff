import { describe, expect, test } from "vitest";
import { checkPermission, type Permission } from "./policy.ts";

const hourMs = 3_600_000;

describe("checkPermission", () => {
  const nowMs = 100 * hourMs;
  const session = { isApp: false, isReadOnly: false, mayDeletePermanently: true, folderId: 0n };
  const app = { ...session, isApp: true, mayDeletePermanently: false };
  const callers = {
    person: { isAdmin: false, confirmedAtMs: nowMs - 600_000, access: session },
    latePerson: { isAdmin: false, confirmedAtMs: nowMs - 600_001, access: session },
    admin: { isAdmin: true, confirmedAtMs: nowMs, access: session },
    lateAdmin: { isAdmin: true, confirmedAtMs: 0, access: session },
    app: { isAdmin: false, confirmedAtMs: 0, access: app },
    reader: { isAdmin: false, confirmedAtMs: 0, access: { ...app, isReadOnly: true } },
    folder: { isAdmin: false, confirmedAtMs: 0, access: { ...app, folderId: 5n } },
  };
  const [yes, no, late] = [undefined, "denied", "passwordNeeded"];

  test.each<[Permission, readonly (string | undefined)[]]>([
    // person, latePerson, admin, lateAdmin, app, reader, folder
    ["nobody", [yes, yes, yes, yes, yes, yes, yes]],
    ["read", [yes, yes, yes, yes, yes, yes, yes]],
    ["write", [yes, yes, yes, yes, yes, no, yes]],
    ["purge", [yes, yes, yes, yes, no, no, no]],
    ["purgeAll", [yes, yes, yes, yes, no, no, no]],
    ["readAll", [yes, yes, yes, yes, yes, yes, no]],
    ["writeAll", [yes, yes, yes, yes, yes, no, no]],
    ["person", [yes, yes, yes, yes, no, no, no]],
    ["confirmedPerson", [yes, late, yes, late, no, no, no]],
    ["administrator", [no, no, yes, yes, no, no, no]],
    ["confirmedAdministrator", [no, no, yes, late, no, no, no]],
  ])("%s", (permission, expected) => {
    expect(Object.values(callers).map((caller) => checkPermission(permission, caller, nowMs)?.kind)).toEqual(expected);
  });

  test("the permission to delete permanently does not lift a folder limit", () => {
    const permitted = { ...callers.folder, access: { ...callers.folder.access, mayDeletePermanently: true } };
    const needs = ["purge", "purgeAll"] as const;
    expect(needs.map((permission) => checkPermission(permission, permitted, nowMs)?.kind)).toEqual([yes, no]);
  });
});
