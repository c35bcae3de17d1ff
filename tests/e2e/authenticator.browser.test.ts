import { createHmac } from "node:crypto";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { ada } from "../../packages/gateway/src/testing/simulated-gateway.ts";
import { startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, openVisitor, signIn, untilFocused } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

const account = { email: "mirte@example.org", password: "a long passphrase" } as const;
const periodMs = 30_000;

describe.skipIf(mustSkipBrowser("authenticator apps"))("an authenticator app", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let browser: Browser;
  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster();
    const { gateway, caller, scope } = cluster;
    const fields = { isAdmin: false, phone: "", channels: [], isForced: false };
    await apiOf(gateway, caller, scope()).createUser({ ...account, ...fields });
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
  });

  /** The cluster's clock is behind the real clock by the time that the cluster took to start. */
  const nowMs = () => cluster.process.clock.wallMs();

  async function givePassword(page: Page): Promise<void> {
    await page.goto("/signin");
    await page.getByLabel("E-mail").fill(account.email);
    await page.getByLabel("Password", { exact: true }).fill(account.password);
    await page.keyboard.press("Enter");
  }

  test("can be set up, is required at the next sign-in, and can be bypassed with a recovery code", async () => {
    const { page, problems } = await openVisitor(browser, { url: cluster.origin, width: 390, height: 844 });
    await signIn(page, account);
    await goWithin(page, "/security");
    await page.getByRole("button", { name: "Set up an authenticator app" }).click();
    await page.getByRole("img", { name: "QR code with the secret key" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    const secret = await page.getByTestId("authenticator-secret").innerText();
    await page.getByLabel("Code from your authenticator app").fill("000000");
    await page.keyboard.press("Enter");
    await page.getByText(/The code does not match/).waitFor();
    await page.getByLabel("Code from your authenticator app").fill(codeOf(secret, nowMs()));
    await page.keyboard.press("Enter");
    const [recoveryCode = "", secondCode = ""] = (await page.getByTestId("secret").innerText()).split("\n");
    await page.getByRole("button", { name: "I have saved them" }).click();
    await page.getByText("10 recovery codes left").waitFor();

    const other = await openVisitor(browser, { url: cluster.origin });
    await givePassword(other.page);
    await other.page.getByText("Enter the six-digit code that your authenticator app shows for Holdfast.").waitFor();
    await untilFocused(other.page.getByRole("textbox"));
    // Each code works only once, so use the app's next code.
    await other.page.keyboard.type(codeOf(secret, nowMs() + periodMs));
    await other.page.getByRole("grid").waitFor();
    await other.leave();

    const lost = await openVisitor(browser, { url: cluster.origin });
    await givePassword(lost.page);
    await lost.page.getByRole("button", { name: "Use a recovery code" }).click();
    await lost.page.getByLabel("Recovery code").fill(recoveryCode);
    await lost.page.keyboard.press("Enter");
    await lost.page.getByRole("grid").waitFor();
    await goWithin(lost.page, "/security");
    await lost.page.getByText("9 recovery codes left").waitFor();
    await lost.page.getByRole("button", { name: "Remove the authenticator app" }).click();
    await lost.page.getByLabel("Code from your authenticator app, or a recovery code").fill(secondCode);
    await lost.page.keyboard.press("Enter");
    await lost.page.getByRole("button", { name: "Set up an authenticator app" }).waitFor();
    expect(problems).toEqual([]);
  });

  test("can be required by an administrator, and is then set up at the next sign-in", async () => {
    const { page: admin } = await openVisitor(browser, { url: cluster.origin });
    await signIn(admin, ada);
    await goWithin(admin, "/admin/settings");
    await admin.getByRole("checkbox", { name: "Require two-factor authentication for everyone" }).click();
    await admin.getByRole("link", { name: "See who" }).scrollIntoViewIfNeeded();
    await admin.getByRole("link", { name: "See who" }).click();
    await admin.locator(`[data-person="${account.email}"]`).getByText("not set up yet").waitFor();

    const { page, problems } = await openVisitor(browser, { url: cluster.origin, width: 390, height: 844 });
    await givePassword(page);
    await page.getByRole("heading", { name: "Set up two-factor authentication" }).waitFor();
    const approval = await page.context().newPage();
    await approval.goto("/approve/any");
    await approval.getByRole("heading", { name: "Set up two-factor authentication" }).waitFor();
    await approval.close();
    await page.goto("/security?preview=7");
    await untilFocused(page.getByRole("button", { name: "Set up an authenticator app" }));
    expect(await axeFindings(page)).toEqual([]);
    await page.keyboard.press("Enter");
    const secret = await page.getByTestId("authenticator-secret").innerText();
    await page.getByLabel("Code from your authenticator app").fill(codeOf(secret, nowMs()));
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "I have saved them" }).click();
    await page.getByText("10 recovery codes left").waitFor();
    await expect.poll(() => page.url()).toBe(`${cluster.origin}/security?preview=7`);
    expect(problems).toEqual([]);
    await page.getByRole("button", { name: "Remove the authenticator app" }).click();
    await page
      .getByLabel("Code from your authenticator app, or a recovery code")
      .fill(codeOf(secret, nowMs() + periodMs));
    await page.keyboard.press("Enter");
    await page.getByText("Two-factor authentication is required on this server").waitFor();
  });
});

/**
 * Computes the code that an authenticator app shows at a given time (RFC 6238). It is implemented separately here, so
 * that the test does not compare the product with itself.
 */
function codeOf(secret: string, atMs: number): string {
  const digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  const bits = Array.from(secret.replaceAll(/\s/g, "")).map((digit) =>
    digits.indexOf(digit).toString(2).padStart(5, "0"),
  );
  const key = Buffer.from((bits.join("").match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
  const counter = Buffer.alloc(8);
  counter.writeBigUInt64BE(BigInt(Math.floor(atMs / periodMs)));
  const mac = createHmac("sha1", key).update(counter).digest();
  const value = mac.readUInt32BE((mac.at(-1) ?? 0) & 15) & 0x7fffffff;
  return String(value % 1_000_000).padStart(6, "0");
}
