import { createClient, type Client } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { AdminService, DriveService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

const pageUrl = "https://drive.example.org/files/";
const password = "a long password";
let edge: HttpGateway;
let admin: Client<typeof AdminService>;
let nobody: Client<typeof SessionService>;

beforeAll(async () => {
  edge = await startHttpGateway();
  admin = createClient(AdminService, transportOf(edge.bearer.Authorization));
  nobody = createClient(SessionService, transportOf());
});
afterAll(async () => edge.stop());

function transportOf(authorization?: string, baseUrl = edge.origin) {
  return createConnectTransport({
    baseUrl,
    httpVersion: "1.1",
    interceptors: [
      (next) => (request) => {
        if (authorization !== undefined) request.header.set("Authorization", authorization);
        return next(request);
      },
    ],
  });
}

async function signIn(email: string, chosen = password): Promise<string> {
  const { token } = await nobody.signIn({ email, password: chosen, channel: "cli" });
  return `Bearer ${token}`;
}

const tokenOf = (link: string): string => link.slice(link.indexOf("#") + 1);

test("an invited user chooses a password, and cannot exceed the storage quota", async () => {
  const invitation = { email: "Eva@example.org", name: "Eva", quotaBytes: 3_000_000n, pageUrl };
  const { link, userId } = await admin.inviteUser(invitation);
  expect(link).toMatch(/^https:\/\/drive\.example\.org\/files\/invite#[\w-]{43}$/);
  const token = tokenOf(link);
  expect(await nobody.openAccountLink({ token })).toMatchObject({ email: "eva@example.org", isInvited: true });
  await expect(nobody.setPasswordByLink({ token, password: "short" })).rejects.toMatchObject({ code: 3 });
  await expect(nobody.setPasswordByLink({ token, password: "password" })).rejects.toThrow("too common");
  const { email } = await nobody.setPasswordByLink({ token, password, name: " Eva Lind " });
  await expect(nobody.setPasswordByLink({ token, password: "another password" })).rejects.toMatchObject({ code: 7 });

  const authorization = await signIn(email);
  const put = (name: string, sizeBytes: number): Promise<Response> =>
    edge.put(name, new Uint8Array(sizeBytes), { headers: { Authorization: authorization } });
  expect((await put("a", 2_000_000)).status).toBe(201);
  const tooLarge = await put("b", 1_500_000);
  expect([tooLarge.status, await tooLarge.json()]).toMatchObject([507, { kind: "quotaExceeded" }]);
  const drive = createClient(DriveService, transportOf(authorization));
  expect(await drive.getUsage({})).toMatchObject({ quotaBytes: 3_000_000n, freeBytes: 1_000_000n });
  const { users, activities } = await admin.listUsers({});
  const position = users.findIndex((user) => user.userId === userId);
  expect(activities[position]).toMatchObject({ usedBytes: 2_000_000n, sessionCount: 1, invitationExpiresAtMs: 0n });
});

test("invitation and password links use the public URL, even if the administrator connects to another address", async () => {
  const other = await startHttpGateway({ gateway: { pageUrl: "https://public.example.org", hasPublicUrl: true } });
  onTestFinished(() => other.stop());
  const client = createClient(AdminService, transportOf(other.bearer.Authorization, other.origin));
  const invited = await client.inviteUser({ email: "hana@example.org", pageUrl: other.origin });
  const reset = await client.createPasswordLink({ userId: other.caller.userId, pageUrl: other.origin });
  expect([invited, reset].map(({ link }) => link.split("#")[0])).toEqual([
    "https://public.example.org/invite",
    "https://public.example.org/reset",
  ]);
});

test("users can change their own name, but not their role or quota", async () => {
  const { link, userId } = await admin.inviteUser({ email: "finn@example.org", quotaBytes: 5000n, pageUrl });
  await nobody.setPasswordByLink({ token: tokenOf(link), password, name: "Finn" });
  const finn = createClient(SessionService, transportOf(await signIn("finn@example.org")));
  expect((await finn.whoAmI({})).account?.name).toBe("Finn");
  await expect(finn.changeName({ name: "x".repeat(201) })).rejects.toMatchObject({ code: 3 });
  await finn.changeName({ name: "Finn Ek" });
  expect((await finn.whoAmI({})).account?.name).toBe("Finn Ek");
  const listed = (await admin.listUsers({})).users.find((user) => user.userId === userId);
  expect(listed).toMatchObject({ name: "Finn Ek", isAdmin: false, quotaBytes: 5000n });
});

test("a common password is accepted only if an administrator forces it, and then works for signing in", async () => {
  const account = { email: "gus@example.org", password: "password" };
  await expect(admin.createUser(account)).rejects.toThrow("too common");
  await admin.createUser({ ...account, isForced: true });
  const gus = createClient(SessionService, transportOf(await signIn(account.email, account.password)));
  await expect(gus.changePassword({ oldPassword: "password", newPassword: "Password1" })).rejects.toThrow("too common");
});

test("an account is signed out immediately when it is disabled or its role changes", async () => {
  const { userId } = await admin.createUser({ email: "bob@example.org", password });
  const isIn = async (authorization: string): Promise<boolean> =>
    createClient(SessionService, transportOf(authorization))
      .whoAmI({})
      .then(
        () => true,
        () => false,
      );
  const first = await signIn("bob@example.org");
  expect(await isIn(first)).toBe(true);
  await admin.changeUser({ userId, isAdmin: true });
  const second = await signIn("bob@example.org");
  expect([await isIn(first), await isIn(second)]).toEqual([false, true]);
  await admin.changeUser({ userId, isDisabled: true });
  expect(await isIn(second)).toBe(false);
  await expect(signIn("bob@example.org")).rejects.toMatchObject({ code: 16 });
  await admin.changeUser({ userId, isDisabled: false });
  const { link } = await admin.createPasswordLink({ userId, pageUrl });
  await nobody.setPasswordByLink({ token: tokenOf(link), password: "a newer password" });
  expect(await isIn(await signIn("bob@example.org", "a newer password"))).toBe(true);
});

test("only administrators can manage accounts, and the last administrator cannot be removed", async () => {
  await admin.createUser({ email: "carl@example.org", password });
  const carl = createClient(AdminService, transportOf(await signIn("carl@example.org")));
  const userId = edge.caller.userId;
  const commands = [
    (client: typeof admin) => client.inviteUser({ email: "x@example.org", pageUrl }),
    (client: typeof admin) => client.changeUser({ userId, isAdmin: false }),
    (client: typeof admin) => client.endUserSessions({ userId }),
    (client: typeof admin) => client.createPasswordLink({ userId, pageUrl }),
    (client: typeof admin) => client.listUsers({}),
  ];
  for (const command of commands) await expect(command(carl)).rejects.toMatchObject({ code: 7 });
  for (const user of (await admin.listUsers({})).users)
    if (user.isAdmin && user.userId !== userId) await admin.changeUser({ userId: user.userId, isAdmin: false });
  await expect(admin.changeUser({ userId, isAdmin: false })).rejects.toMatchObject({ code: 9 });
});
