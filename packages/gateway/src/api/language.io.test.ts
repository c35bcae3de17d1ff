import { must } from "@holdfast/base";
import { afterAll, beforeAll, expect, test } from "vitest";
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
