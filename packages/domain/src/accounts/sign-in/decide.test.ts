import { beforeEach, expect, test } from "vitest";
import type { CommandOutcome } from "../../kernel/commands.ts";
import { sessionTable } from "../../kernel/sessions.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { authenticatorTable } from "./state.ts";
import { signInExpirySet, signInTable } from "./state.ts";

const mac = (value: number): Uint8Array => new Uint8Array(32).fill(value);
const minuteMs = 60_000;

let world: DomainWorld;
let userId: number;
beforeEach(() => {
  world = new DomainWorld();
  ({ userId } = world.user());
});

function begin(): Uint8Array {
  const ticketSha256 = world.token();
  const session = { channel: "browser", lifetimeMs: 1000, client: "Firefox" };
  world.must({ kind: "beginSignIn", ticketSha256, userId, ...session });
  return ticketSha256;
}
const issue = (ticketSha256: Uint8Array, value: number): CommandOutcome | string =>
  world.run({ kind: "issueCode", ticketSha256, way: "email", codeMac: mac(value) });
const enter = (ticketSha256: Uint8Array, value: number, tokenSha256 = world.token()): CommandOutcome | string =>
  world.run({
    kind: "continueSignIn",
    ticketSha256,
    codeMac: mac(value),
    recoverySha256: new Uint8Array(0),
    tokenSha256,
    successfulAttempts: [],
    address: "",
  });

test("the correct code starts a session, and works only once", () => {
  const [ticket, token] = [begin(), world.token()];
  expect(issue(ticket, 1)).toEqual({ waitMs: 30_000 });
  expect(enter(ticket, 2)).toEqual({ triesLeft: 4 });
  expect(enter(ticket, 1, token)).toEqual({ userId });
  expect(world.tables.get(sessionTable, [token])).toMatchObject({ userId, channel: "browser", client: "Firefox" });
  expect(enter(ticket, 1)).toBe("notFound");
  expect(orderedCount(world.tables, signInExpirySet)).toBe(0);
});

test("after five wrong codes, the correct code is refused but a new code works", () => {
  const ticket = begin();
  issue(ticket, 1);
  for (let triesLeft = 4; triesLeft >= 0; triesLeft--) expect(enter(ticket, 2)).toEqual({ triesLeft });
  expect(enter(ticket, 1)).toBe("precondition");
  expect(issue(ticket, 3)).toBe("precondition");
  world.atMs += 30_000;
  issue(ticket, 3);
  expect(enter(ticket, 1)).toEqual({ triesLeft: 4 });
  expect(enter(ticket, 3)).toEqual({ userId });
});

test("a code works only for its own sign-in, and a disabled account gets no session", () => {
  const [first, second] = [begin(), begin()];
  issue(first, 1);
  expect(enter(second, 1)).toBe("precondition");
  world.must({ kind: "disableUser", userId });
  expect(enter(first, 1)).toBe("notFound");
});

test("changing the password ends that user's pending sign-ins, but no other user's", () => {
  const change = { kind: "changePassword", passwordHash: "$argon2id$new", keepTokenSha256: mac(0) } as const;
  const ticket = begin();
  issue(ticket, 1);
  world.must({ ...change, userId: world.user("bob@example.org").userId });
  expect(enter(ticket, 2)).toEqual({ triesLeft: 4 });
  world.must({ ...change, userId });
  expect(enter(ticket, 1)).toBe("notFound");
});

test("authenticator codes and recovery codes work only once", () => {
  const seed = { encryptedSeed: mac(9), lastStep: 10, recoveryCodes: [mac(1), mac(2)] };
  world.must({ kind: "setAuthenticator", userId, ...seed });
  const prove = (proof: { authenticatorStep?: number; recoverySha256?: Uint8Array }): CommandOutcome | string => {
    const [codeMac, recoverySha256] = [new Uint8Array(0), new Uint8Array(0)];
    const session = { ticketSha256: begin(), tokenSha256: world.token(), successfulAttempts: [], address: "" };
    return world.run({ kind: "continueSignIn", codeMac, recoverySha256, ...session, ...proof });
  };
  expect(prove({ authenticatorStep: 0 })).toEqual({ triesLeft: 4 });
  expect(prove({ authenticatorStep: 11 })).toEqual({ userId });
  expect(prove({ authenticatorStep: 11 })).toEqual({ triesLeft: 4 });
  expect(prove({ recoverySha256: mac(1) })).toEqual({ userId });
  expect(prove({ recoverySha256: mac(1) })).toEqual({ triesLeft: 4 });
  expect(world.tables.get(authenticatorTable, [userId])).toEqual({ ...seed, lastStep: 11, recoveryCodes: [mac(2)] });
  const unproven = [
    undefined,
    { recoverySha256: mac(1) },
    { authenticatorStep: 11, recoverySha256: new Uint8Array(0) },
  ];
  for (const proof of unproven) {
    expect(world.run({ kind: "removeAuthenticator", userId, ...(proof && { proof }) })).toBe("denied");
    expect(world.run({ kind: "setAuthenticator", userId, ...seed, ...(proof && { proof }) })).toBe("denied");
  }
  const own = { userId, phone: "", channels: [], isAuthenticatorRemoved: true, isOwnAccount: true };
  expect(world.run({ kind: "setCodeWays", ...own })).toBe("denied");
  world.must({ kind: "removeAuthenticator", userId, proof: { recoverySha256: mac(2) } });
  expect(prove({ recoverySha256: mac(2) })).toEqual({ triesLeft: 4 });
  expect(world.run({ kind: "setAuthenticator", userId: 99, ...seed })).toBe("notFound");
  expect(world.run({ kind: "setAuthenticator", userId, ...seed, recoveryCodes: [Uint8Array.of(1)] })).toBe(
    "invalidArgument",
  );
});

test("a new sign-in deletes expired sign-ins", () => {
  const tickets = [begin(), begin(), begin()];
  world.atMs += 10 * minuteMs;
  expect(enter(tickets[0] ?? mac(0), 1)).toBe("notFound");
  const last = begin();
  expect(tickets.map((ticket) => world.tables.get(signInTable, [ticket]))).toEqual([undefined, undefined, undefined]);
  expect(world.tables.get(signInTable, [last])).toBeDefined();
  expect(orderedCount(world.tables, signInExpirySet)).toBe(1);
});

test("malformed commands are refused", () => {
  const ticket = begin();
  const session = { userId, channel: "browser", lifetimeMs: 1000, client: "" };
  expect(world.run({ kind: "beginSignIn", ticketSha256: ticket, ...session })).toBe("invalidArgument");
  expect(world.run({ kind: "beginSignIn", ticketSha256: Uint8Array.of(1), ...session })).toBe("invalidArgument");
  expect(world.run({ kind: "beginSignIn", ticketSha256: world.token(), ...session, userId: 99 })).toBe("notFound");
  expect(world.run({ kind: "issueCode", ticketSha256: ticket, way: "fax", codeMac: mac(1) })).toBe("invalidArgument");
  expect(world.run({ kind: "issueCode", ticketSha256: ticket, way: "sms", codeMac: Uint8Array.of(1) })).toBe(
    "invalidArgument",
  );
  expect(enter(ticket, 1, Uint8Array.of(1))).toBe("invalidArgument");
});
