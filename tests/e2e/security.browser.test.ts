import { create } from "@bufbuild/protobuf";
import { ListSuspendedResponseSchema } from "@holdfast/proto/master/v1/app_passwords";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryProvider } from "../../packages/gateway/src/testing/memory-provider.ts";
import { seedAccount, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings, axeFindingsInBothThemes } from "./src/accessibility.ts";
import { launchBrowser, mustSkipBrowser, openVisitor, signIn, untilFocused, type Visitor } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

type PageCluster = Awaited<ReturnType<typeof startPageCluster>>;

/** The tests run in order on one account. */
describe.skipIf(mustSkipBrowser("security"))("the security page", () => {
  let cluster: PageCluster;
  let browser: Browser;
  let visitor: Visitor;
  let page: Page;
  const provider = new MemoryProvider();

  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster({ signInProvider: provider.settings });
    ageSessions();
    browser = await launchBrowser();
    visitor = await openVisitor(browser, { url: cluster.origin });
    ({ page } = visitor);
    await signIn(page, seedAccount);
  });
  afterAll(async () => {
    expect(visitor.problems).toEqual([]);
    await browser.close();
    await cluster.stop();
  });

  const item = (name: string) => page.getByRole("listitem").filter({ hasText: name });

  /** Makes sessions appear 11 minutes old, until the user confirms their password. */
  function ageSessions(): void {
    const { masters, commands } = cluster;
    const { getSession } = masters.queries;
    const before = commands.length;
    const aged: typeof getSession = async (request) => {
      const answer = await getSession(request);
      const isConfirmed = commands.slice(before).includes("confirmSession");
      if (answer.session !== undefined && !isConfirmed) answer.session.confirmedAgeMs = 11n * 60_000n;
      return answer;
    };
    masters.queries = { ...masters.queries, getSession: aged };
  }

  test("can be opened with the keyboard, and shows the name of this device", async () => {
    await page.getByRole("button", { name: /^Account/ }).focus();
    await page.keyboard.press("Enter");
    await untilFocused(page.getByRole("menu"));
    await page.getByRole("menuitem", { name: "Security" }).press("Enter");
    await page.getByRole("heading", { name: "Security" }).waitFor();
    // The menu returns the focus only after it has closed.
    await untilFocused(page.getByRole("button", { name: /^Account/ }));
    await page.getByText("Two-factor authentication is turned off").waitFor();
    await item("Chrome on Linux").getByText("This device").waitFor();
    await page
      .getByRole("region", { name: "Recent activity" })
      .getByText(/sign(ed |-)in with/i)
      .first()
      .waitFor();
  });

  test("an app password for one folder requires the account password, works, and can be revoked", async () => {
    await page.getByRole("button", { name: "New app password" }).focus();
    await page.keyboard.press("Enter");
    await untilFocused(page.getByRole("dialog").getByRole("textbox"));
    await page.keyboard.type("Photo frame");
    await page.getByRole("dialog").getByRole("treeitem", { name: "Holidays 2026" }).click();
    await page.getByLabel("Can delete files and versions permanently").press("Space");
    await page.getByLabel("Read-only").press("Space");
    await expect.poll(() => page.getByLabel("Can delete files and versions permanently").isChecked()).toBe(false);
    await page.getByLabel("Expires").selectOption("After 90 days");
    await page.getByRole("button", { name: "Create app password" }).press("Enter");
    await untilFocused(page.getByRole("dialog", { name: "Confirm your password" }).locator("input[type=password]"));
    await page.keyboard.type("wrong password");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("current password is incorrect").waitFor();
    await untilFocused(page.getByRole("dialog").locator("input[type=password]"));
    await page.keyboard.type(seedAccount.password);
    await page.keyboard.press("Enter");
    const shown = page.getByTestId("secret");
    await shown.waitFor();
    const password = (await shown.textContent()) ?? "";
    expect(password).toMatch(/^hf(-[a-z2-7]{4}){8}$/);
    await page.getByRole("dialog").getByText(cluster.origin).waitFor();
    await page.getByRole("button", { name: "Copy" }).press("Enter");
    await page.getByRole("status").getByText("Copied").waitFor();
    await page.getByRole("button", { name: "Done" }).press("Enter");
    await item("Photo frame").getByText("Only Holidays 2026").waitFor();
    await expect.poll(() => page.getByTestId("secret").count()).toBe(0);
    const put = (): Promise<Response> =>
      fetch(`${cluster.origin}/api/v1/files?name=x`, {
        method: "PUT",
        body: "x",
        headers: { Authorization: `Basic ${btoa(`frame:${password}`)}` },
      });
    expect((await put()).status).toBe(403);
    await expect.poll(() => cluster.commands).toContain("recordUse");
    await page.reload();
    await item("Photo frame")
      .getByText(/^Used just now/)
      .waitFor();
    for (const report of [{ isUpToDate: true }, { stuckCount: 2, conflictCount: 1 }])
      await fetch(`${cluster.origin}/holdfast.devices.v1.DeviceService/ReportDevice`, {
        method: "POST",
        body: JSON.stringify({ report }),
        headers: { Authorization: `Bearer ${password}`, "Content-Type": "application/json" },
      });
    await item("Photo frame")
      .getByText(/^Sync is stuck .* 2 items cannot be synced · 1 conflicted copy · Run .* · Last up to date: just now/)
      .waitFor();
    await page.getByRole("button", { name: "Revoke Photo frame" }).press("Enter");
    await page.getByRole("dialog").getByRole("button", { name: "Revoke" }).press("Enter");
    await page.getByText("App password “Photo frame” revoked").waitFor();
    expect((await put()).status).toBe(401);
  });

  test("an S3 key can be created and revoked, with a notice if S3 is turned off", async () => {
    await page.getByRole("button", { name: "New S3 key" }).press("Enter");
    await untilFocused(page.getByRole("dialog").getByLabel("Name"));
    await page.keyboard.type("restic");
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").getByText("S3 is turned off on this server").waitFor();
    const [accessKeyId = "none"] = /HF\w{18}/.exec(await page.getByTestId("secret").innerText()) ?? [];
    await page.getByRole("button", { name: "Done" }).press("Enter");
    await page.getByRole("region", { name: "S3 keys" }).getByText(accessKeyId).waitFor();
    await page.getByRole("button", { name: "Revoke restic" }).press("Enter");
    await page.getByRole("dialog").getByRole("button", { name: "Revoke" }).press("Enter");
    await page.getByText("S3 key “restic” revoked").waitFor();
    await untilFocused(page.getByRole("button", { name: "New S3 key" }));
    Object.assign(cluster.gateway, { s3Listener: () => ({ port: 9000, isSecure: false, publicUrl: "" }) });
  });

  test("a phone connects with a QR code, and the page reports the connection", async () => {
    await page.getByRole("link", { name: "Connect a device" }).press("Enter");
    await page.getByText("A phone can’t reach 127.0.0.1").waitFor();
    await page.getByRole("radio", { name: /^Finder/ }).press("ArrowRight");
    await page.getByText("Windows can’t sign in at this URL").waitFor();
    await page.getByRole("radio", { name: /^Phone/ }).press("Space");
    await page.getByRole("button", { name: "Show the QR code" }).press("Enter");
    await untilFocused(page.getByRole("group", { name: "Connection details" }));
    await page.getByRole("img", { name: /^QR code/ }).waitFor();
    const link = (await page.locator("a[href^='nc:']").getAttribute("href")) ?? "";
    const [, user, password, server] = /^nc:\/\/login\/user:(\w+)&password:([\w-]+)&server:(.*)$/.exec(link) ?? [];
    await expect.poll(() => page.getByTestId("Password").innerText()).toBe(password);
    await page.getByText("Waiting for the device").waitFor();
    const headers = { Authorization: `Basic ${btoa(`${user}:${password}`)}` };
    expect((await fetch(`${server}/remote.php/dav/files/${user}`, { method: "HEAD", headers })).status).toBe(200);
    await page.getByRole("status").getByText("Phone is connected").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
  });

  test("an S3 client gets a key and example commands, and the page reports the connection", async () => {
    await page.getByRole("radio", { name: /^S3/ }).press("Space");
    await page.getByRole("button", { name: "Create S3 key" }).press("Enter");
    await untilFocused(page.getByRole("group", { name: "Connection details" }));
    const { s3Keys } = cluster.gateway;
    const key = await s3Keys.find(await page.getByTestId("Access key").innerText(), undefined, cluster.scope());
    await page.getByRole("radio", { name: "aws", exact: true }).press("ArrowRight");
    const commands = page.getByTestId("Commands");
    await expect.poll(() => commands.innerText()).toContain(`secret_access_key=${key?.secretAccessKey}`);
    await expect.poll(() => commands.innerText()).toContain("endpoint=http://127.0.0.1:9000");
    await page.getByText("Waiting for the device").waitFor();
    if (key !== undefined) s3Keys.noteUse(key, "192.0.2.7");
    await page.getByRole("status").getByText("S3 client is connected").waitFor();
    expect(await axeFindings(page)).toEqual([]);
  });

  test("the requests of an app and of the command line are approved on a phone after signing in", async () => {
    const init = { method: "POST", headers: { "User-Agent": "Mozilla/5.0 (iOS) Nextcloud-iOS/7.2.0" } };
    const started = await fetch(`${cluster.origin}/index.php/login/v2`, init);
    const { login, poll } = (await started.json()) as { login: string; poll: { token: string; endpoint: string } };
    const phone = await openVisitor(browser, { url: cluster.origin, width: 390, height: 844, isTouch: true });
    await phone.page.goto(login);
    await phone.page.getByText("An app wants to connect.").waitFor();
    await phone.page.getByLabel("E-mail").fill(seedAccount.email);
    await phone.page.getByLabel("Password", { exact: true }).fill(seedAccount.password);
    await phone.page.keyboard.press("Enter");
    await phone.page.getByText("Nextcloud on iOS").waitFor();
    await phone.page.getByText("If someone sent you this link").waitFor();
    expect(await axeFindings(phone.page)).toEqual([]);
    await phone.page.getByRole("button", { name: "Connect", exact: true }).tap();
    await phone.page.getByRole("heading", { name: "Connected" }).waitFor();
    expect((await fetch(`${poll.endpoint}?token=${poll.token}`, { method: "POST" })).status).toBe(200);
    await page.getByRole("status").getByText("Nextcloud on iOS is connected").waitFor();

    const computer = { client: "laptop", ip: undefined, token: "" };
    const { request, code } = await cluster.gateway.loginFlow.startForSession(computer, cluster.scope());
    await phone.page.goto(`/approve/${request}`);
    await phone.page.getByRole("heading", { name: "Connect the command line?" }).waitFor();
    expect(await axeFindings(phone.page)).toEqual([]);
    await phone.page.keyboard.type(`${code}\n`);
    await phone.page.getByText("You can now return to the terminal.").waitFor();
    expect(phone.problems).toEqual([]);
    await phone.context.close();
  });

  test("passes the accessibility checks in both themes and on a phone", async () => {
    const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    await page.goto("/security");
    await page.getByText("This device").waitFor();
    expect(await axeFindingsInBothThemes(page)).toEqual([]);
    await expect.poll(overflow).toBeLessThanOrEqual(0);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.getByRole("button", { name: "Open the menu" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await expect.poll(overflow).toBeLessThanOrEqual(0);
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole("button", { name: "New app password" }).click();
    await page.getByRole("dialog").getByRole("treeitem", { name: "Recipes" }).waitFor();
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.keyboard.press("Escape");
  });

  test("the buttons of suspended shares of the same folder have different accessible names", async () => {
    const { masters } = cluster;
    const { listSuspended } = masters.queries;
    const credentials = ["Ada", "Ben"].map((detail) => ({
      credentialId: detail,
      kind: "share",
      name: "/Trips",
      detail,
    }));
    const suspended = create(ListSuspendedResponseSchema, { credentials });
    masters.queries = { ...masters.queries, listSuspended: async () => suspended };
    await page.reload();
    for (const name of [/^Confirm .Trips.*Ada/, /^Confirm .Trips.*Ben/, /^Revoke .Trips.*Ada/])
      await page.getByRole("button", { name }).waitFor();
    masters.queries = { ...masters.queries, listSuspended };
  });

  test("all other devices can be signed out, and changing the password requires the current password", async () => {
    for (let count = 0; count < 3; count++) await cluster.signIn();
    await page.reload();
    await page.getByRole("button", { name: /^Sign out the other/ }).click();
    await page.getByRole("button", { name: /^Sign out the other/ }).waitFor({ state: "detached" });
    await expect.poll(() => page.getByText("This device").count()).toBe(1);
    const change = async (oldPassword: string, newPassword: string): Promise<void> => {
      await page.getByLabel("Current password").fill(oldPassword);
      await page.getByLabel("New password").fill(newPassword);
      await page.getByRole("button", { name: "Change password" }).last().click();
    };
    await page.getByRole("button", { name: "Change password" }).click();
    await change("wrong password", "a newer password");
    await page.getByRole("alert").getByText("current password is incorrect").waitFor();
    await change(seedAccount.password, "short");
    await page.getByRole("alert").getByText("at least 8 characters").waitFor();
    await change(seedAccount.password, "a newer password");
    await page.getByRole("region", { name: "Recent activity" }).getByText("Password changed").waitFor();
  });

  test("a single sign-on user confirms at the provider without losing the form, and cannot disconnect", async () => {
    provider.set("sol");
    provider.authorizationUrl = async ({ isFresh }, redirectUri) => {
      provider.authenticatedAgeMs = isFresh === true ? 0 : 3_600_000;
      return `${redirectUri}?sol`;
    };
    const { page: tab, context } = await openVisitor(browser, { url: cluster.origin });
    await tab.goto(`${cluster.origin}/api/v1/sign-in?next=/security`);
    await tab.getByText("Your account has no Holdfast password").waitFor();
    await expect.poll(() => tab.getByRole("button", { name: "Disconnect Example ID" }).count()).toBe(0);
    await tab.getByRole("button", { name: "New app password" }).click();
    await tab.getByRole("dialog").getByRole("textbox").fill("Laptop");
    await tab.keyboard.press("Enter");
    await tab.getByRole("dialog", { name: "Confirm that it is you" }).getByRole("button", { name: "Continue" }).click();
    await tab.getByText(/^hf(-[a-z2-7]{4}){8}$/).waitFor();
    await expect.poll(() => context.pages().length).toBe(1);
    await context.close();
  });
});
