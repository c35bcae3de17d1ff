import { expect, test } from "vitest";
import { describeIncidents, type Incident } from "./incident-words.ts";

const linux = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0";
const mac = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10.15; rv:150.0) Gecko/20100101 Firefox/150.0";

function incident(kind: string, subject = "", count = 1): Incident {
  return { kind, subject, count, atMs: 1, address: "" };
}

test("choosing the first password after an invitation is not reported as a password change", () => {
  const described = describeIncidents([
    incident("userPasswordChanged"),
    incident("sessionStarted", linux),
    incident("userPasswordChanged"),
    incident("accountLinkIssued", "invitation"),
  ]);
  expect(described.map(({ text }) => text)).toEqual([
    "Password changed",
    "Signed in with Firefox on Linux",
    "Invitation accepted",
    "Invitation created",
  ]);
  expect(described.filter(({ isWarning }) => isWarning)).toEqual([]);
});

test("incidents are described, and a sign-in from a new client is a warning", () => {
  const described = describeIncidents([
    incident("attemptsFailed", "", 3),
    incident("somethingNewer"),
    incident("sessionStarted", mac),
    incident("appPasswordCreated", "Backup"),
    incident("sessionStarted", linux),
    incident("sessionStarted", linux),
  ]);
  expect(described.map(({ text, isWarning }) => [text, isWarning])).toEqual([
    ["3 incorrect passwords in a row", true],
    ["New sign-in with Firefox on macOS", true],
    ["App password “Backup” created", false],
    ["Signed in with Firefox on Linux", false],
    ["Signed in with Firefox on Linux", false],
  ]);
});
