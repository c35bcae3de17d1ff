import { linkClient, topLevelOf } from "@holdfast/base";
import { DriveService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import { GuestAdminService, GuestService } from "@holdfast/proto/sharing/v1/guests";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf as chargedClientOf } from "../fs/caller.ts";
import { callMethod, sendRequest } from "../testing/abuse/raw-call.ts";
import { newName, newPerson } from "../testing/access-table/scene.ts";
import { apiOf } from "../testing/calls.ts";
import { clientOf, outcomeOf } from "../testing/connect-clients.ts";
import { inviteGuest, Mailbox, signInGuest } from "../testing/guests.ts";
import { ada, startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { servedMethods } from "./connect-routes.ts";
import { guestMethods } from "./guest-methods.ts";

const mailbox = new Mailbox();
let edge: HttpGateway;
let adminToken: string;
beforeAll(async () => {
  edge = await startHttpGateway({ messageTransports: { email: mailbox }, http: { trustedProxies: ["127.0.0.1"] } });
  adminToken = edge.bearer.Authorization.slice("Bearer ".length);
});
afterAll(async () => edge.stop());

const api = () => apiOf(edge.gateway, edge.caller, edge.scope());
let addressCount = 0;
/** Returns the origin of a request from a new IP address, so that the limit for each address plays no part. */
const from = (credential?: string) => ({
  origin: edge.origin,
  credential,
  ip: `10.3.${addressCount >> 8}.${addressCount++ & 255}`,
});

/** Shares a new folder with a new guest. */
async function invite(role = Role.EDITOR) {
  const email = `${newName()}@client.example`;
  const { entry } = await api().createFolder({ name: `Buy pills at ${newName()}` });
  const entryId = entry?.entryId ?? 0n;
  await inviteGuest(edge, edge.caller, { entryId, email, role });
  return { email, entryId };
}

async function requestTicket(email: string): Promise<string> {
  const { body } = await callMethod(from(), GuestService.method.requestGuestCode, { email });
  return (JSON.parse(body) as { ticket: string }).ticket;
}

test("an invited guest signs in with a code, and uploads only into the shared folder", async () => {
  const { email, entryId } = await invite();
  const invitation = await mailbox.take(email, /shared a folder/);
  expect(invitation.text).toContain(`/guest?next=%2Ff%2F${entryId}#${encodeURIComponent(email)}`);
  expect(invitation.subject + invitation.text).not.toContain("pills");
  const ticket = await requestTicket(email);
  const proof = { email, ticket, code: await mailbox.takeCode(email) };
  const signedIn = await callMethod(from(), GuestService.method.signInAsGuest, proof);
  expect(signedIn.text).toContain("set-cookie");
  expect((await callMethod(from(), GuestService.method.signInAsGuest, proof)).isServed).toBe(false);

  const { token, caller } = await signInGuest(edge, mailbox, email);
  expect((await clientOf(edge, SessionService, token).whoAmI({})).account?.isGuest).toBe(true);
  const put = async (parent: bigint) =>
    (await sendRequest(from(token), `/api/v1/files?parent=${parent}&name=a.txt`, { method: "PUT", body: "a" }))
      .isServed;
  expect([await put(entryId), await put(caller.rootEntryId), await put(0n)]).toEqual([true, false, false]);
  const { entries } = await clientOf(edge, DriveService, token).listFolder({ folderId: entryId });
  expect(entries.map(({ ownerId }) => ownerId)).toEqual([edge.caller.userId]);
});

test("an unknown address is invited only if the request says that it is a guest's", async () => {
  const { entryId } = await invite();
  const request = { entryId, granteeNames: ["typo@example.org"], role: Role.VIEWER };
  expect(await outcomeOf(clientOf(edge, ShareService, adminToken), "setShares", request)).toBe("notFound");
  const granteeNames = ["typo@example.org", ada.email, "Designers"];
  expect(await clientOf(edge, GuestService, adminToken).previewInvitation({ entryId, granteeNames })).toMatchObject({
    outsideEmails: ["typo@example.org"],
    canSendEmails: true,
  });
});

test("repeating a request id does not send invitations without counting them", async () => {
  const { email, entryId } = await invite();
  const request = { requestId: "12".repeat(16), entryId, guestEmails: [email], role: Role.EDITOR };
  let sentCount = 1;
  for (let count = 0; count < 8; count++)
    sentCount += (await clientOf(edge, ShareService, adminToken).setShares(request)).invitedEmails.length;
  expect(sentCount).toBe(5);
});

test("the sign-in of guests treats guests, users and unknown addresses alike, and mails only guests", async () => {
  const guest = await invite();
  const user = (await newPerson(edge)).caller.email;
  const transcripts = [];
  for (const email of [user, "nobody@client.example", guest.email]) {
    const ticket = await requestTicket(email);
    const code = email === guest.email && (await mailbox.takeCode(email)) === "000 000" ? "111111" : "000000";
    const answers = [
      await callMethod(from(), SessionService.method.sendCode, { ticket, way: "email" }),
      await callMethod(from(), SessionService.method.continueSignIn, { ticket, code }),
      await callMethod(from(), SessionService.method.signIn, { email, password: "" }),
    ];
    for (let count = 0; count < 21; count++)
      answers.push(await callMethod(from(), GuestService.method.signInAsGuest, { email, ticket, code }));
    transcripts.push(answers.map(({ body }) => (JSON.parse(body) as { message: string }).message));
  }
  expect(transcripts[0]?.at(-1)).toContain("Too many attempts");
  expect(transcripts.slice(1)).toEqual([transcripts[0], transcripts[0]]);
  expect(mailbox.messages.filter(({ subject }) => subject.includes("code"))).toEqual([]);
});

test("a guest may call only the methods that are declared open", async () => {
  const { token } = await signInGuest(edge, mailbox, (await invite()).email);
  const notRefused = [];
  for (const { method, requires } of servedMethods) {
    if (guestMethods.has(method) || requires === "nobody") continue;
    if (!(await callMethod(from(token), method, {})).body.includes("Guests can't do this"))
      notRefused.push(method.name);
  }
  expect(notRefused).toEqual([]);
});

test("turning guest access off locks guests out at every gateway, and keeps their shares", async () => {
  const { email, entryId } = await invite();
  const { token } = await signInGuest(edge, mailbox, email);
  const origins = [edge.origin, await edge.serveSecond()];
  const ask = (method: Parameters<typeof callMethod>[1]) =>
    Promise.all(
      origins.map(
        async (origin) => (await callMethod({ ...from(token), origin }, method, { entryId: String(entryId) })).isServed,
      ),
    );
  expect(await ask(DriveService.method.getEntry)).toEqual([true, true]);
  const guestAdmin = clientOf(edge, GuestAdminService, adminToken);
  await guestAdmin.setGuestPolicy({ isOff: true });
  expect(await ask(DriveService.method.getEntry)).toEqual([false, false]);
  const askWho = async (origin: string) =>
    (await callMethod({ ...from(token), origin }, SessionService.method.whoAmI, {})).isServed;
  await expect.poll(() => Promise.all(origins.map(askWho))).toEqual([false, false]);
  await expect(signInGuest(edge, mailbox, email)).rejects.toThrow("turned off guest access");
  await expect(invite()).rejects.toThrow("Send a public link");
  await guestAdmin.setGuestPolicy({ isOff: false });
  expect(await ask(DriveService.method.getEntry)).toEqual([true, true]);
});

test("only an explicit conversion gives a guest a password, and it keeps their shares", async () => {
  const { email, entryId } = await invite();
  const { token, caller } = await signInGuest(edge, mailbox, email);
  const pageUrl = edge.origin;
  await callMethod(from(), SessionService.method.requestPasswordLink, { email });
  await expect(api().createPasswordLink({ userId: caller.userId, pageUrl })).rejects.toThrow("is a guest");
  await expect(api().inviteUser({ email, pageUrl })).rejects.toThrow("is a guest");
  await expect(api().createUser({ email, password: "a long password", isForced: true })).rejects.toThrow("is a guest");
  const { guests } = await clientOf(edge, GuestAdminService, adminToken).listGuests({});
  expect(guests.find((one) => one.email === email)).toMatchObject({ invitedBy: { email: ada.email }, shareCount: 1 });
  expect((await api().listUsers({})).users.map((one) => one.email)).not.toContain(email);

  const ticket = await requestTicket(email);
  const earlierProof = { email, ticket, code: await mailbox.takeCode(email) };
  const { link } = await api().inviteUser({ email, pageUrl, convertsGuest: true });
  expect((await callMethod(from(), GuestService.method.signInAsGuest, earlierProof)).isServed).toBe(false);
  await expect.poll(() => outcomeOf(clientOf(edge, SessionService, token), "whoAmI")).toBe("unauthenticated");
  const password = "a long password";
  await clientOf(edge, SessionService, undefined).setPasswordByLink({ token: link.split("#")[1] ?? "", password });
  const user = apiOf(edge.gateway, (await edge.signIn({ email, password })).caller, edge.scope());
  expect((await user.getEntry({ entryId })).entry?.role).toBe(Role.EDITOR);
  await user.createFolder({ name: "My own" });
  expect(mailbox.messages.filter(({ subject }) => subject.includes("Reset"))).toEqual([]);
});

test("guests use the same share of a gateway's resources as the links of their inviter", async () => {
  const { caller } = await signInGuest(edge, mailbox, (await invite()).email);
  expect(topLevelOf(chargedClientOf(caller))).toBe(topLevelOf(linkClient(edge.caller.userId, 1, undefined)));
});
