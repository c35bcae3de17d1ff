import { describe, expect, test } from "vitest";
import {
  checkPermission,
  checkEmail,
  checkPassword,
  sessionIdleMs,
  sessionLifetime,
  type Permission,
} from "./policy.ts";

const hourMs = 3_600_000;

describe("session lifetimes", () => {
  test("have the expected limits", () => {
    const of = (isAdmin: boolean, channel: "browser" | "cli", keepSignedIn: boolean) =>
      sessionLifetime({ isAdmin, channel, keepSignedIn });
    expect(of(false, "browser", false)).toEqual({ absoluteMs: 24 * hourMs, idleMs: hourMs });
    expect(of(false, "browser", true)).toEqual({ absoluteMs: 30 * 24 * hourMs, idleMs: 14 * 24 * hourMs });
    expect(of(true, "browser", true)).toEqual({ absoluteMs: 8 * hourMs, idleMs: hourMs / 4 });
    expect(of(true, "cli", false).absoluteMs).toBe(30 * 24 * hourMs);
  });
  test("the idle limit can be derived from the session", () => {
    for (const isAdmin of [true, false])
      for (const keepSignedIn of [true, false])
        for (const channel of ["browser", "cli"] as const) {
          const { absoluteMs, idleMs } = sessionLifetime({ isAdmin, channel, keepSignedIn });
          expect(sessionIdleMs({ isAdmin, channel, absoluteMs })).toBe(idleMs);
        }
  });
});

test("passwords and e-mail addresses are validated", () => {
  expect([checkPassword("1234567"), checkPassword("x".repeat(257))].every((problem) => problem !== undefined)).toBe(
    true,
  );
  expect([checkPassword("12345678"), checkPassword("🚀".repeat(8)), checkPassword("x".repeat(256))]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(
    ["", "ada", "@", "a@", "@b", "a b@c", "a@b@c", `${"x".repeat(260)}@b`].filter(
      (email) => checkEmail(email) === undefined,
    ),
  ).toEqual([]);
  expect(["a@b", " Ada@Example.org ", "jörg@exämple.de"].filter((email) => checkEmail(email) !== undefined)).toEqual(
    [],
  );
});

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
