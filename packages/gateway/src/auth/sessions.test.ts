import { create } from "@bufbuild/protobuf";
import { EndSessionSchema } from "@holdfast/proto/master/v1/sign_in";
import { ChangePasswordSchema, CreateUserSchema, DisableUserSchema } from "@holdfast/proto/master/v1/users";
import { describe, expect, test } from "vitest";
import { ada, startSimulatedGateway, type SimulatedGateway } from "../testing/simulated-gateway.ts";
import { tokenSha256 } from "./secrets/token.ts";

interface SignedIn extends SimulatedGateway {
  readonly token: string;
  /** Authenticates with a token. Returns "in" on success, or else the kind of error. */
  ask(token?: string): Promise<string>;
  /** Ends the session as if the user had signed out at another gateway. */
  endElsewhere(): Promise<void>;
  /** Stops the change feed from reaching this gateway. */
  goDeaf(): Promise<void>;
}

async function signedIn(): Promise<SignedIn> {
  const simulated = await startSimulatedGateway();
  const { gateway, masters, cluster, scope, settle, signIn, world } = simulated;
  const { token } = await signIn();
  const outcome = (asked = token): Promise<string> =>
    gateway.sessions.authenticate(asked, scope()).then(
      () => "in",
      (thrown: { kind: string }) => thrown.kind,
    );
  return {
    ...simulated,
    token,
    ask: (asked) => settle(outcome(asked)),
    endElsewhere: async () => {
      const value = create(EndSessionSchema, { tokenSha256: tokenSha256(token) });
      await settle(masters.execute({ case: "endSession", value }, { ...scope(), actor: "gateway:gateway-2" }));
    },
    goDeaf: async () => {
      masters.watch = async function* (_from, signal) {
        await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
        yield* [];
      };
      cluster.network.breakConnections("gateway-1", "master-1");
      await world.runFor(1_000);
    },
  };
}

describe("a session", () => {
  test("is refused immediately after it has ended at another gateway", async () => {
    const { ask, endElsewhere, world } = await signedIn();
    expect(await ask()).toBe("in");
    await endElsewhere();
    await world.runFor(10);
    expect(await ask()).toBe("unauthenticated");
  });

  test("is refused within 10 s if the gateway missed its end, or within 30 s while no master answers", async () => {
    const { ask, endElsewhere, goDeaf, setMastersDown, world } = await signedIn();
    await goDeaf();
    expect(await ask()).toBe("in");
    await endElsewhere();
    expect(await ask()).toBe("in");
    setMastersDown(true);
    await world.runFor(12_000);
    const startedMs = world.nowMs();
    expect(await ask()).toBe("in");
    expect(world.nowMs() - startedMs).toBeLessThan(16_000);
    expect(await ask()).toBe("unavailable");
    setMastersDown(false);
    expect(await ask()).toBe("unauthenticated");
  });

  test("is refused after its absolute lifetime, however often it is used", async () => {
    const { ask, process, signIn, world } = await signedIn();
    const { caller, token } = await signIn();
    const eighthMs = (caller.expiresAtMs - process.clock.wallMs()) / 8;
    const answers: string[] = [];
    for (let eighth = 0; eighth < 8; eighth++) {
      for (const machine of world.machines()) machine.wallOffsetMs += eighthMs;
      answers.push(await ask(token));
    }
    expect(answers).toEqual([...Array.from({ length: 7 }, () => "in"), "unauthenticated"]);
  });

  test("is not cached again by a delayed response from before it ended", async () => {
    const { ask, endElsewhere, gateway, masters, scope, settle, token, world } = await signedIn();
    const { getSession } = masters.queries;
    let answerNow = (): void => undefined;
    const late: typeof getSession = async (request) => {
      const answer = await getSession(request);
      await new Promise<void>((resolve) => (answerNow = resolve));
      return answer;
    };
    masters.queries = { ...masters.queries, getSession: late };
    const early = gateway.sessions.authenticate(token, scope()).catch(() => undefined);
    await world.runFor(10);
    await endElsewhere();
    await world.runFor(10);
    answerNow();
    await settle(early);
    expect(await ask()).toBe("unauthenticated");
  });
});

test("changing the password signs out the account's other sessions", async () => {
  const { gateway, world, token, signIn, ask, scope, settle } = await signedIn();
  const { token: other } = await signIn();
  const caller = await settle(gateway.sessions.authenticate(token, scope()));
  expect(await ask(other)).toBe("in");
  const change = (oldPassword: string, newPassword: string): Promise<void> =>
    settle(gateway.sessions.changePassword(caller, { oldPassword, newPassword }, scope()));
  await expect(change("wrong password", "a newer password")).rejects.toMatchObject({ kind: "denied" });
  await expect(change(ada.password, "short")).rejects.toMatchObject({ kind: "invalidArgument" });
  await change(ada.password, "a newer password");
  await world.runFor(10);
  expect([await ask(token), await ask(other)]).toEqual(["in", "unauthenticated"]);
  await expect(signIn()).rejects.toMatchObject({ kind: "unauthenticated" });
});

test("a correct current password does not count as a failed attempt", async () => {
  const { gateway, world, token, scope, settle } = await signedIn();
  const caller = await settle(gateway.sessions.authenticate(token, scope()));
  const change = { oldPassword: ada.password, newPassword: ada.password };
  const startedMs = world.nowMs();
  for (let count = 0; count < 8; count++) await settle(gateway.sessions.changePassword(caller, change, scope()));
  expect(world.nowMs() - startedMs).toBeLessThan(1000);
});

test("changing the password also fails a sign-in that is checking the old password at another gateway", async () => {
  const { masters, scope, signIn } = await signedIn();
  const { execute } = masters;
  masters.execute = async (command, options) => {
    if (command.case === "startSession") {
      masters.execute = execute;
      const value = create(ChangePasswordSchema, { userId: command.value.userId, passwordHash: "$argon2id$other" });
      await execute({ case: "changePassword", value }, { ...scope(), actor: "gateway:gateway-2" });
    }
    return execute(command, options);
  };
  await expect(signIn()).rejects.toMatchObject({ kind: "denied" });
});

test("after three wrong passwords the next attempt takes a second, and attempts during an outage are not counted", async () => {
  const { world, signIn, setMastersDown } = await signedIn();
  for (let count = 0; count < 3; count++)
    await expect(signIn({ ...ada, password: "wrong password" })).rejects.toMatchObject({ kind: "unauthenticated" });
  const startedMs = world.nowMs();
  expect((await signIn()).token).toHaveLength(43);
  expect(world.nowMs() - startedMs).toBeGreaterThan(900);
  setMastersDown(true);
  const attempts = Array.from({ length: 20 }, () => signIn());
  expect(new Set((await Promise.allSettled(attempts)).map(({ status }) => status))).toEqual(new Set(["rejected"]));
  setMastersDown(false);
  expect((await signIn()).token).toHaveLength(43);
});

test("all gateways slow down password guessing together, and guesses cannot lock the owner out", async () => {
  const { gateway, scope, settle, signIn } = await signedIn();
  const { deviceToken } = await signIn();
  const guess = (count: number, device?: string): Promise<object> =>
    settle(
      gateway.sessions.signIn(
        {
          ...ada,
          password: device === undefined ? `guess ${count}` : ada.password,
          channel: "browser",
          keepSignedIn: false,
          ip: `10.0.1.${count}`,
          client: "",
          deviceToken: device,
        },
        scope(),
      ),
    );
  const kinds: string[] = [];
  for (let count = 0; count < 8; count++)
    kinds.push(
      await guess(count).then(
        () => "in",
        (thrown: { kind: string }) => thrown.kind,
      ),
    );
  expect(kinds).toEqual([...Array.from({ length: 6 }, () => "unauthenticated"), "tooBusy", "tooBusy"]);
  await expect(signIn()).rejects.toMatchObject({ kind: "tooBusy", message: expect.stringContaining("not locked") });
  await expect(guess(9, `${"0".repeat(32)}.${"0".repeat(64)}`)).rejects.toMatchObject({ kind: "tooBusy" });
  expect(await guess(10, deviceToken)).toHaveProperty("token");
});

test("a disabled account gets the same message as a wrong password", async () => {
  const { masters, gateway, token, signIn, ask, scope, settle, world } = await signedIn();
  const { userId } = await settle(gateway.sessions.authenticate(token, scope()));
  const other = { email: "root@example.org", passwordHash: "$argon2id$other", isAdmin: true };
  for (const command of [
    { case: "createUser", value: create(CreateUserSchema, other) },
    { case: "disableUser", value: create(DisableUserSchema, { userId }) },
  ] as const)
    await settle(masters.execute(command, { ...scope(), actor: "setup" }));
  await expect(signIn()).rejects.toMatchObject({
    kind: "unauthenticated",
    message: expect.stringContaining("password is incorrect"),
  });
  await world.runFor(11_000);
  expect(await ask()).toBe("unauthenticated");
});
