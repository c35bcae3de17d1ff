import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { seedAccount, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { launchBrowser, mustSkipBrowser, openVisitor, signIn, type Visitor } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";
import { addAuthenticator } from "./src/virtual-authenticator.ts";

type PageCluster = Awaited<ReturnType<typeof startPageCluster>>;

/** The tests run in order on one account. */
describe.skipIf(mustSkipBrowser("passkeys"))("a passkey", () => {
  let cluster: PageCluster;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;

  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster();
    browser = await launchBrowser({ isWhole: true });
    // Browsers do not allow passkeys for an IP address.
    visitor = await openVisitor(browser, { url: cluster.origin.replace("127.0.0.1", "localhost") });
    ({ page } = visitor);
    await addAuthenticator(page);
    await signIn(page, seedAccount);
  });
  afterAll(async () => {
    expect(visitor.problems).toEqual([]);
    await browser.close();
    await cluster.stop();
  });

  const signOut = async (): Promise<void> => {
    await page.getByRole("button", { name: /^Account/ }).click();
    await page.getByRole("menuitem", { name: "Sign out" }).click();
  };

  test("can be added on the Security page, and signs in without a password", async () => {
    await page.goto(new URL("/security", page.url()).href);
    await page.getByRole("button", { name: "Add a passkey" }).click();
    await page.getByRole("button", { name: "Remove the passkey “Chrome on Linux”" }).waitFor();
    // The virtual authenticator responds as soon as the e-mail field offers passkeys, so the sign-in page can disappear
    // before the test has seen it.
    const [response] = await Promise.all([page.waitForResponse(/FinishPasskeySignIn$/), signOut()]);
    expect(response.status()).toBe(200);
    await page.getByRole("button", { name: /^Account/ }).waitFor();
  });

  test("is created only once per device, with algorithms that every Node.js version can verify", async () => {
    await page.goto(new URL("/security", page.url()).href);
    await page.getByRole("button", { name: "Add a passkey" }).first().click();
    await page.getByText("This device already has a passkey").first().waitFor();
    const { options } = await cluster.gateway.passkeys.prepare(cluster.caller, page.url(), cluster.scope());
    expect(JSON.parse(options)).toMatchObject({ pubKeyCredParams: [{ alg: -8 }, { alg: -7 }, { alg: -257 }] });
  });

  test("no longer signs in after it was removed", async () => {
    await page.goto(new URL("/security", page.url()).href);
    await page.getByRole("button", { name: "Remove the passkey “Chrome on Linux”" }).click();
    await page.getByText("Passkey “Chrome on Linux” removed").waitFor();
    await signOut();
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    await page.getByRole("alert").getByText("This passkey does not belong to an active account").waitFor();
  });
});
