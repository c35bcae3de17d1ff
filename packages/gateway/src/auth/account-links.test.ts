import { expect, test } from "vitest";
import type { Message } from "../messages/messages.ts";
import { linkTokenIn } from "../messages/wording.ts";
import { apiOf } from "../testing/calls.ts";
import { ada, startSimulatedGateway } from "../testing/simulated-gateway.ts";

const pageUrl = "https://drive.example.org";

async function gatewayWithMail() {
  const sent: Message[] = [];
  const email = { send: async (message: Message) => void sent.push(message), close: () => undefined };
  const simulated = await startSimulatedGateway({ pageUrl }, { messageTransports: { email } });
  const { gateway, scope, settle } = simulated;
  const ask = (address: string, ip?: string): Promise<string> =>
    settle(
      gateway.accountLinks.request({ email: address, ip }, scope()).then(
        () => "asked",
        (thrown: { kind: string }) => thrown.kind,
      ),
    );
  return { ...simulated, sent, ask };
}

test("a password reset link is sent by e-mail and cannot be derived from the response", async () => {
  const { ask, commands, gateway, scope, sent, settle, signIn, world } = await gatewayWithMail();
  expect(await ask(" Ada@example.org ")).toBe("asked");
  // The account is looked up only after the response has been sent.
  expect(commands.at(-1)).toBe("countAttempts");
  expect([await ask("nobody@example.org"), await ask("no address")]).toEqual(["asked", "invalidArgument"]);
  await world.runFor(100);
  expect(sent.map(({ to }) => to)).toEqual([ada.email]);
  const token = /^https:\/\/drive\.example\.org\/reset#(\S+)$/m.exec(sent[0]?.text ?? "")?.[1] ?? "";
  await settle(gateway.accountLinks.setPassword({ token, password: "a newer password" }, scope()));
  await expect(signIn()).rejects.toMatchObject({ kind: "unauthenticated" });
  expect((await signIn({ ...ada, password: "a newer password" })).caller.email).toBe(ada.email);
});

test("a reset suspends app passwords and S3 keys until they are confirmed, and a change does not", async () => {
  const { ask, gateway, scope, sent, settle, signIn, world } = await gatewayWithMail();
  const { caller } = await signIn();
  const { password } = await settle(apiOf(gateway, caller, scope()).createAppPassword({ name: "Laptop" }));
  const { accessKeyId } = await settle(
    gateway.s3Keys.create(
      caller,
      { name: "Thief", isReadOnly: false, folderId: 0n, lifetimeMs: 0n, mayDeletePermanently: false },
      scope(),
    ),
  );
  const uses = [
    () => gateway.sessions.authenticate(password, scope()),
    () => gateway.s3Keys.find(accessKeyId, undefined, scope()),
  ];
  const states = async () => {
    await world.runFor(1000);
    const results = await settle(Promise.allSettled(uses.map((use) => use())));
    return results.map((result) => (result.status === "fulfilled" ? "works" : String(result.reason)));
  };
  const change = { oldPassword: ada.password, newPassword: "a stolen password" };
  await settle(gateway.sessions.changePassword(caller, change, scope()));
  expect(await states()).toEqual(["works", "works"]);
  await ask(ada.email);
  await world.runFor(100);
  const token = linkTokenIn(sent.at(-1)?.text ?? "") ?? "";
  await settle(gateway.accountLinks.setPassword({ token, password: "a newer password" }, scope()));
  const suspended: unknown = expect.stringContaining("password was reset");
  expect(await states()).toEqual([suspended, suspended]);
  const owner = (await signIn({ ...ada, password: "a newer password" })).caller;
  const { credentials } = await settle(apiOf(gateway, owner, scope()).listSuspended({}));
  const credentialIds = credentials.filter(({ name }) => name === "Laptop").map(({ credentialId }) => credentialId);
  await settle(apiOf(gateway, owner, scope()).confirmSuspended({ credentialIds }));
  expect(await states()).toEqual(["works", suspended]);
  expect(sent.map(({ subject }) => subject)).toEqual([
    "Your Holdfast password was changed",
    "Reset your Holdfast password",
    "Your Holdfast password was reset",
  ]);
});

test("the code that approves the command line cannot be guessed quickly", async () => {
  const { gateway, scope, settle, signIn } = await startSimulatedGateway();
  const { caller } = await signIn();
  const origin = { client: "laptop", ip: undefined, token: "" };
  const { request, code } = await settle(gateway.loginFlow.startForSession(origin, scope()));
  const approve = (typed: string) =>
    settle(gateway.loginFlow.approve(caller, { request, code: typed, mayDeletePermanently: false }, scope()));
  for (let count = 0; count < 6; count++) await expect(approve("wrong")).rejects.toThrow("not the code");
  await expect(approve(code)).rejects.toMatchObject({ kind: "tooBusy" });
});

test("at most five links are sent per hour, and the refusal does not reveal whether the account exists", async () => {
  const { ask, sent, world } = await gatewayWithMail();
  for (const address of [ada.email, "nobody@example.org"]) {
    const answers = [];
    for (let count = 0; count < 6; count++) answers.push(await ask(address));
    expect(answers).toEqual([...Array.from({ length: 5 }, () => "asked"), "tooBusy"]);
  }
  await world.runFor(100);
  expect(sent).toHaveLength(5);
});

test("all spellings of an address sign in and share one limit, and links go to the stored spelling", async () => {
  const { ask, gateway, scope, sent, settle, signIn, world } = await gatewayWithMail();
  const [email, other] = ["jörg@müller.example", "jo\u0308rg@xn--mller-kva.example"];
  const account = { email, password: "kelp and barnacles", isAdmin: false, phone: "", channels: [], isForced: false };
  await settle(apiOf(gateway, (await signIn()).caller, scope()).createUser(account));
  expect((await signIn({ email: other, password: account.password })).caller.email).toBe(email);
  for (let count = 0; count < 5; count++) expect(await ask(other)).toBe("asked");
  expect(await ask(email)).toBe("tooBusy");
  await world.runFor(100);
  expect(new Set(sent.map(({ to }) => to))).toEqual(new Set([email]));
});

test("a user who has never signed in gets the link in the language of the request", async () => {
  const { gateway, scope, sent, settle, world } = await gatewayWithMail();
  await settle(gateway.accountLinks.request({ email: ada.email, ip: undefined, language: "es" }, scope()));
  await world.runFor(100);
  expect(sent[0]?.subject).toContain("contraseña");
});

test("renewing an invitation requires a recently entered password, but inviting a new person does not", async () => {
  const { gateway, settle, scope, signIn, advanceDate } = await startSimulatedGateway();
  const { caller } = await signIn();
  await advanceDate(11 * 60_000);
  const invite = () =>
    settle(apiOf(gateway, caller, scope()).inviteUser({ email: "Eva@example.org", pageUrl: "http://drive.test" }));
  await invite();
  await expect(invite()).rejects.toMatchObject({ kind: "passwordNeeded" });
});
