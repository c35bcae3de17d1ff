import { create } from "@bufbuild/protobuf";
import { EndAppPasswordSchema } from "@holdfast/proto/master/v1/app_passwords";
import { ConfirmSessionSchema } from "@holdfast/proto/master/v1/sign_in";
import { ChangePasswordSchema, CreateUserSchema, DisableUserSchema } from "@holdfast/proto/master/v1/users";
import { expect, test } from "vitest";
import type { CommandCase } from "../fs/ports.ts";
import { ada, startSimulatedGateway, type SimulatedGateway } from "../testing/simulated-gateway.ts";
import { plainAppPassword, tokenSha256 } from "./secrets/token.ts";

const hourMs = 3_600_000;

interface WithApp extends SimulatedGateway {
  readonly userId: bigint;
  readonly hash: Uint8Array;
  /** Authenticates with the app password. Returns "in" on success, or else the kind of error. */
  ask(ip?: string): Promise<string>;
  /** Executes a command as if it came from another gateway. */
  elsewhere(command: CommandCase): Promise<void>;
}

async function withApp(lifetimeMs = 0): Promise<WithApp> {
  const simulated = await startSimulatedGateway();
  const { gateway, masters, scope, settle, signIn } = simulated;
  const { caller } = await signIn();
  const request = { name: "Backup", isReadOnly: false, folderId: 0n, lifetimeMs: BigInt(lifetimeMs) };
  const token = await settle(gateway.appPasswords.create(caller, request, scope()));
  expect(token).toMatch(/^hf(-[a-z2-7]{4}){8}$/);
  return {
    ...simulated,
    userId: caller.userId,
    hash: tokenSha256(plainAppPassword(token) ?? ""),
    ask: (ip) =>
      settle(
        gateway.sessions.authorise({ token, ip, permission: "write" }, scope()).then(
          () => "in",
          (thrown: { kind: string }) => thrown.kind,
        ),
      ),
    elsewhere: async (command) => {
      await settle(masters.execute(command, { ...scope(), actor: "gateway:gateway-2" }));
      await simulated.world.runFor(10);
    },
  };
}

test("an app password that was revoked at another gateway is refused immediately", async () => {
  const { ask, elsewhere, hash, userId } = await withApp();
  expect(await ask()).toBe("in");
  await elsewhere({ case: "endAppPassword", value: create(EndAppPasswordSchema, { tokenSha256: hash, userId }) });
  expect(await ask()).toBe("unauthenticated");
});

test("an app password survives a change of the account password, but not the disabling of the account", async () => {
  const { ask, elsewhere, userId } = await withApp();
  const changed = create(ChangePasswordSchema, { userId, passwordHash: "$argon2id$other" });
  await elsewhere({ case: "changePassword", value: changed });
  expect(await ask()).toBe("in");
  const other = { email: "root@example.org", passwordHash: "$argon2id$other", isAdmin: true };
  await elsewhere({ case: "createUser", value: create(CreateUserSchema, other) });
  await elsewhere({ case: "disableUser", value: create(DisableUserSchema, { userId }) });
  expect(await ask()).toBe("unauthenticated");
});

test("an app password stops working when it expires", async () => {
  const { advanceDate, ask } = await withApp(hourMs);
  expect(await ask()).toBe("in");
  await advanceDate(hourMs);
  expect(await ask()).toBe("unauthenticated");
});

test("repeated use of an app password needs no queries, and is recorded once an hour with the IP address", async () => {
  const { advanceDate, ask, commands, gateway, masters, scope, settle, signIn, world } = await withApp();
  const { caller } = await signIn();
  await ask("192.0.2.1");
  const { getAppPassword } = masters.queries;
  let questions = 0;
  const counted: typeof getAppPassword = async (request) => {
    questions++;
    return getAppPassword(request);
  };
  masters.queries = { ...masters.queries, getAppPassword: counted };
  for (let count = 0; count < 1000; count++) await ask("192.0.2.2");
  await world.runFor(100);
  expect(questions).toBe(0);
  expect(commands.filter((name) => name === "recordUse")).toHaveLength(1);
  const [own] = await settle(gateway.appPasswords.list(caller, scope()));
  expect(own?.appPassword.lastAddress).toBe("192.0.2.1");
  // The gateway uses the monotonic clock to limit how often it records a use, so advancing the date is not enough.
  await world.runFor(60_000);
  await advanceDate(hourMs - 60_000);
  await ask("192.0.2.3");
  await world.runFor(100);
  const [later] = await settle(gateway.appPasswords.list(caller, scope()));
  expect(later?.appPassword.lastAddress).toBe("192.0.2.3");
});

test("sensitive changes require the password again after 10 minutes, and a confirmation is valid at every gateway", async () => {
  const { advanceDate, elsewhere, gateway, scope, settle, signIn } = await withApp();
  const { caller, token } = await signIn();
  const { tokenSha256: hash, userId } = caller;
  const change = (): Promise<unknown> =>
    settle(gateway.sessions.authorise({ token, ip: undefined, permission: "confirmedPerson" }, scope()));
  await change();
  await advanceDate(11 * 60_000);
  await expect(change()).rejects.toMatchObject({ kind: "passwordNeeded" });
  await expect(settle(gateway.sessions.confirm(caller, "wrong password", scope()))).rejects.toMatchObject({
    kind: "denied",
  });
  await expect(change()).rejects.toMatchObject({ kind: "passwordNeeded" });
  await elsewhere({ case: "confirmSession", value: create(ConfirmSessionSchema, { tokenSha256: hash, userId }) });
  await change();
  await advanceDate(11 * 60_000);
  await settle(gateway.sessions.confirm(caller, ada.password, scope()));
  await change();
});
