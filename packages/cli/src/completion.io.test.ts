import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../gateway/src/testing/http-gateway.ts";
import { makeFolder, rm as remove } from "./commands/change.ts";
import { completion } from "./commands/completion.ts";
import { answerShell } from "./completion.ts";
import { openSession } from "./session.ts";
import { suspendCompletionDeadline } from "./testing/completion-deadline.ts";
import { recordedContext } from "./testing/recorded-context.ts";

const oddName = `Ada's "best" $HOME; (1) é!`;

let cluster: HttpGateway;
let directory: string;
let script: string;

function signIn(): void {
  vi.stubEnv("XDG_CONFIG_HOME", directory);
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
}

beforeAll(async () => {
  cluster = await startHttpGateway();
  directory = await mkdtemp(path.join(tmpdir(), "holdfast-completion-"));
  signIn();
  for (const name of [oddName, "at 10:30"]) await makeFolder(await openSession(), `/My files/${name}`, true);
  await makeFolder(await openSession(), "/Trips/2026/May", true);
  await remove.run(["-r", "/Trips"], recordedContext());
  const context = recordedContext();
  await completion.run(["bash"], context);
  script = context.lines.join("\n");
});
beforeEach(signIn);
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

/** Returns the lines sent to bash. By default, bash replaces the last word of the line. */
async function answer(line: string, replaced = line.slice(line.lastIndexOf(" ") + 1)): Promise<readonly string[]> {
  return (await answerShell("bash", [`holdfast ${line}`, replaced])).split("\n");
}

test.each([
  ["tra", ["words", "trash"]],
  ["help admin fault st", ["words", "start", "stop"]],
  ["put --c", ["words", "--checksum"]],
  ["put --links ", ["words", "follow", "skip"]],
  ["admin node drain --reason x node-1", ["words", "node-1"]],
  ["ls My", ["words", "My\\ files/"]],
  ["ls / ", ["words"]],
  ["put /My", ["localPath"]],
  ["put a /My", ["words", "/My\\ files/"]],
  ["get /a /tm", ["localPath"]],
  ["trash restore Tr", ["words", "Trips/"]],
  ["trash restore Trips/2026/M", ["words", "Trips/2026/May/"]],
  ["join --data=", ["localFolder"]],
])("%j is completed", async (line, expected) => {
  suspendCompletionDeadline();
  expect(await answer(line)).toEqual(expected);
});

test.each([
  ["", "/My\\ files/A", "", oddName],
  ['"', "/My files/A", '"', oddName],
  ["'", "/My files/A", "'", oddName],
  ["/My\\ files/at\\ 10:", "3", "", "at 10:30"],
])("after %s%s, bash reads the name as it is on the server", async (kept, replaced, closing, name) => {
  suspendCompletionDeadline();
  const ANSWER = (await answer(`ls ${kept}${replaced}`, replaced)).join("\n");
  const press = `holdfast() { echo "$ANSWER"; }; compopt() { echo "$2"; }; _holdfast; eval "echo $KEPT$COMPREPLY$CLOSING"`;
  const env = { ANSWER, KEPT: kept, CLOSING: closing, PATH: process.env["PATH"] };
  const printed = execFileSync("bash", ["--norc", "-c", `${script}\n${press}`], { env, encoding: "utf8" });
  expect(printed).toBe(`nospace\n/My files/${name}/\n`);
});

test("nothing is suggested if the user is signed out or the server does not respond", async () => {
  vi.stubEnv("HOLDFAST_TOKEN", undefined);
  expect(await answer("ls /")).toEqual(["words"]);
  signIn();
  await using silent = createServer((socket) => socket.resume()).listen(0, "127.0.0.1");
  await once(silent, "listening");
  vi.stubEnv("HOLDFAST_SERVER", `http://127.0.0.1:${(silent.address() as AddressInfo).port}`);
  expect(await answer("ls /")).toEqual(["words"]);
});
