import { must } from "@holdfast/base";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { findUser } from "../auth/account-lookup.ts";
import { languageOfRecipient } from "../messages/wording.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { ada } from "../testing/simulated-gateway.ts";

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(async () => edge.stop());

function post(method: string, body: object, headers: Readonly<Record<string, string>>): Promise<Response> {
  return fetch(`${edge.origin}/holdfast.${method}`, {
    method: "POST",
    headers: { "Content-Type": "application/json", ...headers },
    body: JSON.stringify(body),
  });
}

const german = { "Accept-Language": "de-AT" };

test("a master's refusal reaches the client in the client's language", async () => {
  const messageIn = async (headers: object) =>
    (
      await post("drive.v1.DriveService/CreateFolder", { parentId: "999", name: "a" }, { ...edge.bearer, ...headers })
    ).json();
  expect(await messageIn({})).toMatchObject({ message: "The folder does not exist. Nothing was changed." });
  expect(await messageIn(german)).toMatchObject({ message: expect.stringMatching(/\. Es wurde nichts geändert\.$/) });
});

test("activity is translated, and then names the reader in the third person", async () => {
  const { entryId } = await edge.gateway.files(edge.caller, edge.scope()).mkdir({ parent: { id: 0n }, name: "Trips" });
  const response = await post(
    "sharing.v1.ActivityService/ListActivity",
    { entryId: String(entryId) },
    { ...edge.bearer, ...german },
  );
  expect(await response.json()).toMatchObject({
    lines: [{ who: edge.caller.email, text: expect.stringMatching(/^hat den Ordner „Trips“/) }],
  });
});

test("an account remembers its browser's language for e-mails, and applies its own choice at sign-in", async () => {
  const signIn = () => post("drive.v1.SessionService/SignIn", { ...ada, channel: "browser" }, german);
  const languageCookieOf = ({ headers }: Response) =>
    headers.getSetCookie().find((cookie) => cookie.includes("language"));
  const emailLanguage = async () =>
    languageOfRecipient(must(await findUser(edge.gateway.masters, { email: ada.email }, edge.scope()), "Ada exists"));
  expect(languageCookieOf(await signIn())).toBeUndefined();
  expect(await emailLanguage()).toBe("de");
  const saved = await post("drive.v1.SessionService/SetLanguage", { language: "es" }, edge.bearer);
  expect(languageCookieOf(saved)).toMatch(/^holdfast-language=es;/);
  expect(languageCookieOf(await signIn())).toMatch(/^holdfast-language=es;/);
  expect(await emailLanguage()).toBe("es");
});

test("the code for the very first sign-in is in the browser's language", async () => {
  const account = { email: "ines@example.org", password: "kelp and barnacles" };
  await post("drive.v1.AdminService/CreateUser", { ...account, channels: ["email"] }, edge.bearer);
  const send = vi.spyOn(edge.gateway.messages, "send");
  await post("drive.v1.SessionService/SignIn", { ...account, channel: "browser" }, { "Accept-Language": "es-MX" });
  expect(send.mock.calls[0]?.[0].text).toContain("código");
});

test("WebDAV errors are in the client's language", async () => {
  const errorOf = async (headers: object) =>
    (await fetch(`${edge.origin}/dav/missing`, { method: "PROPFIND", headers: { ...headers } })).text();
  expect(await errorOf({})).toContain("Sign in with your e-mail address");
  expect(await errorOf(german)).toContain("Melden Sie sich mit Ihrer E-Mail-Adresse");
});

test("WebDAV accepts every spelling of an international address, and no other address", async () => {
  const account = { email: "jörg@müller.example", password: "kelp and barnacles" };
  await post("drive.v1.AdminService/CreateUser", account, edge.bearer);
  const bearer = { Authorization: `Bearer ${(await edge.signIn(account)).token}` };
  const created = await post("drive.v1.SecurityService/CreateAppPassword", { name: "Phone" }, bearer);
  const { password } = (await created.json()) as { readonly password: string };
  const statusOf = async (name: string, encoding: BufferEncoding = "utf8") => {
    const headers = { Authorization: `Basic ${Buffer.from(`${name}:${password}`, encoding).toString("base64")}` };
    return (await fetch(`${edge.origin}/dav/`, { method: "PROPFIND", headers: { ...headers, Depth: "0" } })).status;
  };
  expect(await statusOf("jo\u0308rg@xn--mller-kva.example")).toBe(207);
  expect(await statusOf(account.email, "latin1")).toBe(207);
  expect(await statusOf("jörg@muller.example")).toBe(401);
});
