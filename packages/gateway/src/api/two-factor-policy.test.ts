import { TOTP } from "otpauth";
import { beforeEach, expect, test } from "vitest";
import type { Caller } from "../fs/caller.ts";
import { apiOf } from "../testing/calls.ts";
import { ada, startSimulatedGateway, type SimulatedGateway } from "../testing/simulated-gateway.ts";

const bob = { email: "bob@example.org", password: "battery staple" };
let edge: SimulatedGateway;
let admin: Caller;

const api = () => apiOf(edge.gateway, admin, edge.scope());
const outcomeOf = (work: Promise<unknown>) =>
  edge.settle(work.then(() => "ok").catch((thrown: { kind: string }) => thrown.kind));
const setPolicy = (isRequired: boolean) => edge.settle(api().setTwoFactorPolicy({ isRequired }));
const read = (token: string) =>
  outcomeOf(edge.gateway.sessions.authorise({ token, permission: "read", ip: undefined }, edge.scope()));

beforeEach(async () => {
  edge = await startSimulatedGateway();
  ({ caller: admin } = await edge.signIn(ada));
  await edge.settle(api().createUser({ ...bob, isAdmin: false, phone: "", channels: [], isForced: false }));
});

async function signIn(account = bob) {
  const attempt = { ...account, ip: "10.0.0.1", client: "", channel: "browser", keepSignedIn: false } as const;
  const answer = await edge.settle(edge.gateway.sessions.signIn(attempt, edge.scope()));
  if ("ticket" in answer) throw new Error("the account has a second factor");
  return answer;
}

function setUp(caller: Caller): Promise<string> {
  const { secret } = edge.gateway.authenticators.prepare(caller);
  const code = new TOTP({ secret }).generate({ timestamp: edge.gateway.clock.wallMs() });
  return outcomeOf(edge.gateway.authenticators.set(caller, { secret, code }, edge.scope()));
}

test("earlier sessions and app passwords keep working, and a new session works once it has set up an app", async () => {
  const earlier = await signIn();
  const request = { name: "sync", isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
  const appPassword = await edge.settle(edge.gateway.appPasswords.create(earlier.caller, request, edge.scope()));
  await setPolicy(true);
  const { token, caller } = await signIn();
  expect([await read(earlier.token), await read(appPassword), await read(token)]).toEqual(["ok", "ok", "denied"]);
  await setUp(caller);
  expect(await read(token)).toBe("ok");
  const { users } = await edge.settle(api().listUsers({}));
  expect(users?.filter((user) => user.needsTwoFactor).map(({ email }) => email)).toEqual([ada.email]);
});

test("a thief's session gains nothing when the owner sets up an app, and cannot replace that app", async () => {
  await setPolicy(true);
  const [thief, owner] = [await signIn(), await signIn()];
  await setUp(owner.caller);
  expect([await read(thief.token), await setUp(thief.caller)]).toEqual(["unauthenticated", "notFound"]);
  await setPolicy(false);
  expect(await read(thief.token)).toBe("unauthenticated");
});

test("a waiting session works when the requirement is turned off", async () => {
  await setPolicy(true);
  const { token } = await signIn();
  expect(await read(token)).toBe("denied");
  await setPolicy(false);
  expect(await read(token)).toBe("ok");
});

test("nobody removes their own last factor, and a user whose app was reset sets up a new one", async () => {
  await setPolicy(true);
  const { caller } = await signIn();
  for (const one of [caller, admin]) await setUp(one);
  const reset = ({ userId }: Caller) => outcomeOf(api().setCodeWays({ userId, isAuthenticatorRemoved: true }));
  const removal = await outcomeOf(edge.gateway.authenticators.remove(caller, "", edge.scope()));
  expect([removal, await reset(admin), await reset(caller)]).toEqual(["precondition", "precondition", "ok"]);
  expect(await read((await signIn()).token)).toBe("denied");
});
