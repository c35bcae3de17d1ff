import { expect, test } from "vitest";
import { tellIncidents, type Incident } from "./incident-words.ts";

const linux = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0";
const mac = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10.15; rv:150.0) Gecko/20100101 Firefox/150.0";

function incident(kind: string, subject = "", count = 1): Incident {
  return { kind, subject, count, atMs: 1, address: "" };
}

test("the first password after an invitation is no change of password", () => {
  const told = tellIncidents([
    incident("userPasswordChanged"),
    incident("sessionStarted", linux),
    incident("userPasswordChanged"),
    incident("accountLinkIssued", "invitation"),
  ]);
  expect(told.map(({ text }) => text)).toEqual([
    "Password changed",
    "Signed in with Firefox on Linux",
    "Invitation accepted",
    "Invited",
  ]);
  expect(told.filter(({ isWarning }) => isWarning)).toEqual([]);
});

test("incidents become sentences, and a client that was not seen before is marked", () => {
  const told = tellIncidents([
    incident("attemptsFailed", "", 3),
    incident("somethingNewer"),
    incident("sessionStarted", mac),
    incident("appPasswordCreated", "Backup"),
    incident("sessionStarted", linux),
    incident("sessionStarted", linux),
  ]);
  expect(told.map(({ text, isWarning }) => [text, isWarning])).toEqual([
    ["3 wrong passwords in a row", true],
    ["New sign-in with Firefox on macOS", true],
    ["New app password “Backup”", false],
    ["Signed in with Firefox on Linux", false],
    ["Signed in with Firefox on Linux", false],
  ]);
});
