import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { seedAccount, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { axeFindings } from "./src/accessibility.ts";
import {
  goWithin,
  launchBrowser,
  mustSkipBrowser,
  openVisitor,
  rowOf,
  signIn,
  signInByCookie,
  untilFocused,
  type Visitor,
} from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

const eva = { email: "éva@müller.example", password: "kelp and barnacles" };
const phone = { width: 390, height: 844, isTouch: true };

/** The tests run in order: a user is invited, uses the account, and is deleted. */
describe.skipIf(mustSkipBrowser("people"))("people", () => {
  let cluster: Awaited<ReturnType<typeof startPageCluster>>;
  let browser: Browser;
  let admin: Visitor;
  let invited: Visitor;

  beforeAll(async () => {
    await ensureBuiltPage();
    cluster = await startPageCluster();
    browser = await launchBrowser();
    admin = await openVisitor(browser, { url: cluster.origin });
    invited = await openVisitor(browser, { url: cluster.origin, ...phone });
    await signInByCookie(admin, seedAccount);
    await admin.page.goto("/admin");
    await admin.page.getByRole("link", { name: "People", exact: true }).click();
    await personOf(admin.page, seedAccount.email).waitFor();
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
  });

  const personOf = (page: Page, email: string) => page.locator(`[data-person='${email}']`);
  const choose = async (email: string, action: string): Promise<void> => {
    await personOf(admin.page, email)
      .getByRole("button", { name: /^Actions on/ })
      .click();
    await admin.page.getByRole("menuitem", { name: action }).click();
  };
  const linkOf = async (page: Page): Promise<string> =>
    (await page.getByTestId("account-link").textContent())?.trim() ?? "";

  test("an administrator invites a user with the keyboard, and the user chooses a password on a phone", async () => {
    const { page } = admin;
    await page.getByRole("button", { name: "Invite" }).focus();
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").waitFor();
    await untilFocused(page.getByRole("dialog"));
    await page.keyboard.type(eva.email);
    await page.keyboard.press("Tab");
    await page.keyboard.type("Eva Lind");
    await page.keyboard.press("Tab");
    await page.keyboard.type("0,002");
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    const isEmailSet = vi.spyOn(cluster.gateway.messages, "isSet").mockResolvedValue(true);
    await page.keyboard.press("Enter");
    const link = await linkOf(page);
    isEmailSet.mockRestore();
    // The message has only been queued, and may still fail.
    await page.getByText("This link is being sent to the user by e-mail.").waitFor();
    await expect.poll(() => page.getByRole("dialog").getAttribute("lang")).toBe("en");
    await page.keyboard.press("Escape");
    await personOf(page, eva.email).getByText("invited").waitFor();
    expect(await axeFindings(page)).toEqual([]);

    await invited.page.goto(link);
    await invited.page.getByRole("heading", { name: "Welcome, Eva Lind" }).waitFor();
    expect(await axeFindings(invited.page)).toEqual([]);
    await expect.poll(() => invited.page.getByLabel("Your name").inputValue()).toBe("Eva Lind");
    await invited.page.getByLabel("Password").fill(eva.password);
    await invited.page.getByRole("button", { name: "Show password" }).click();
    await expect.poll(() => invited.page.getByLabel("Password").getAttribute("type")).toBe("text");
    await invited.page.getByRole("button", { name: "Get started" }).click();
    await invited.page.getByRole("grid").waitFor();
    const second = await openVisitor(browser, { url: cluster.origin });
    await second.page.goto(link);
    await second.page.getByRole("heading", { name: "This link no longer works" }).waitFor();
    await second.leave();
  });

  test("the user sees their quota, and uploads that exceed it are refused", async () => {
    const { page } = invited;
    await goWithin(page, "/storage");
    await page.getByText("of 2.0 MB used", { exact: true }).waitFor();
    const offered = { name: "large.bin", mimeType: "", buffer: Buffer.alloc(3_000_000) };
    await goWithin(page, "/");
    await page.getByRole("grid", { name: "My files" }).waitFor();
    const choosing = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: "New", exact: true }).click();
    await page.getByRole("menuitem", { name: "Upload files" }).click();
    await (await choosing).setFiles([offered]);
    await page
      .getByRole("alert")
      .getByText("This needs 3.0 MB, which is more than the storage quota of 2.0 MB")
      .waitFor();
    await expect.poll(() => page.getByText(/needs? \d/).count()).toBe(1);
    const token = (await invited.context.cookies()).find(({ name }) => name === "holdfast-sid")?.value ?? "";
    const headers = { Authorization: `Bearer ${token}` };
    const statuses = [];
    for (const [name, sizeBytes] of [["a.bin", 1_500_000] as const, ["b.bin", 600_000] as const])
      statuses.push((await cluster.put(name, new Uint8Array(sizeBytes), { headers })).status);
    expect(statuses).toEqual([201, 507]);
    await admin.page.reload();
    await personOf(admin.page, eva.email).getByText("1.5 MB").waitFor();
  });

  test("a disabled user is signed out, and can reset their password after being enabled again", async () => {
    await choose(eva.email, "Disable");
    await admin.page.getByText("This user hasn’t shared any files.").waitFor();
    await admin.page.getByRole("button", { name: "Disable", exact: true }).click();
    await personOf(admin.page, eva.email).getByText("disabled").waitFor();
    await invited.page.reload();
    await invited.page.getByRole("button", { name: "Sign in" }).waitFor();
    await choose(eva.email, "Enable");
    await personOf(admin.page, eva.email).getByText("disabled").waitFor({ state: "detached" });
    await choose(eva.email, "Create password reset link");
    await invited.page.goto(await linkOf(admin.page));
    await admin.page.keyboard.press("Escape");
    await invited.page.getByLabel("New password").fill("another passphrase");
    await invited.page.getByRole("button", { name: "Save and sign in" }).click();
    await rowOf(invited.page, "a.bin").waitFor();
  });

  test("a forgotten password can be reset with a link from the outbox", async () => {
    const { page, context } = await openVisitor(browser, { url: cluster.origin, ...phone });
    await page.goto("/signin");
    await page.getByRole("link", { name: "Forgot your password?" }).click();
    // The sign-in page also has an e-mail field, and stays visible until the next page has loaded.
    await page.getByRole("heading", { name: "Reset your password" }).waitFor();
    await page.getByLabel("E-mail").fill(eva.email);
    expect(await axeFindings(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await page.getByText(`If there is an account for ${eva.email}`).waitFor();
    const linkInOutbox = async (): Promise<string | undefined> => {
      const messages = await apiOf(cluster.gateway, cluster.caller, cluster.scope())
        .listOutbox({ withTexts: true })
        .then(({ messages }) => messages);
      return messages.flatMap(({ text }) => /\/reset#\S+/.exec(text)?.[0] ?? [])[0];
    };
    await expect.poll(linkInOutbox).toBeDefined();
    await page.goto((await linkInOutbox()) ?? "");
    // Saving the password uses up the link, even if the sign-in that follows fails.
    await page.route(/\/SignIn$/, (route) => route.abort(), { times: 1 });
    await page.getByLabel("New password").fill("a third passphrase");
    await page.getByRole("button", { name: "Save and sign in" }).click();
    await page.getByRole("button", { name: "Sign in", exact: true }).waitFor();
    await signIn(page, { email: "éva@xn--mller-kva.example", password: "a third passphrase" });
    await rowOf(page, "a.bin").waitFor();
    await context.close();
  });

  test("a reset leads to the app passwords that it has suspended", async () => {
    const { gateway, caller, scope } = cluster;
    const owner = (await cluster.signIn({ email: eva.email, password: "a third passphrase" })).caller;
    await apiOf(gateway, owner, scope()).createAppPassword({ name: "Laptop" });
    const request = { userId: owner.userId, pageUrl: cluster.origin };
    const { link } = await apiOf(gateway, caller, scope()).createPasswordLink(request);
    const { page, context } = await openVisitor(browser, { url: cluster.origin, ...phone });
    await page.goto(link);
    await page.getByLabel("New password").fill("a third passphrase");
    await page.getByRole("button", { name: "Save and sign in" }).click();
    await page.getByRole("heading", { name: "Suspended after a password reset" }).waitFor();
    await page.getByRole("button", { name: /^Confirm Laptop/ }).click();
    await page.getByText("“Laptop” works again").waitFor();
    await context.close();
  });

  test("forms save only what was changed, and a refused invitation creates no group", async () => {
    const { page } = admin;
    const api = () => apiOf(cluster.gateway, cluster.caller, cluster.scope());
    const email = "second@example.org";
    const { userId } = await api().inviteUser({ email, isAdmin: true, pageUrl: cluster.origin });
    await page.goto("/admin/people");
    await personOf(page, email).getByRole("button").click();
    await page.getByRole("menuitem", { name: "Edit account…" }).click();
    await page.getByRole("dialog").getByLabel("Name").fill("Second");
    await api().changeUser({ userId, isAdmin: false, quotaBytes: 7n });
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("The changes to Second were saved").waitFor();
    const { users } = await api().listUsers({});
    expect(users.find((user) => user.userId === userId)).toMatchObject({
      name: "Second",
      isAdmin: false,
      quotaBytes: 7n,
    });
    await api().removeUser({ userId });

    await page.getByRole("button", { name: "Invite" }).click();
    await page.getByLabel("E-mail addresses").fill(eva.email);
    await page.getByRole("dialog").getByLabel("Group").fill("Unwanted");
    await page.getByRole("dialog").getByRole("button", { name: "Invite" }).click();
    await page.getByText("There is already an account").waitFor();
    await page.keyboard.press("Escape");
    expect((await api().listGroups({})).groups).toEqual([]);
  });

  test("an administrator can require sign-in codes for a user", async () => {
    const { page } = admin;
    await choose(eva.email, "Two-factor authentication…");
    await page.getByLabel(`By e-mail to ${eva.email}`).check();
    await page.getByLabel("By SMS").check();
    await page.getByLabel("Phone number").fill("+49 151 1234 5678");
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    const other = await openVisitor(browser, { url: cluster.origin });
    await other.page.goto("/signin");
    await other.page.getByLabel("E-mail").fill(eva.email);
    await other.page.getByLabel("Password", { exact: true }).fill("a third passphrase");
    await other.page.keyboard.press("Enter");
    await other.page.getByText("We sent a six-digit code to é•••@müller.example").waitFor();
    await other.page.getByRole("button", { name: "Send a code to +49•••78" }).waitFor();
    await other.leave();
  });

  test("the files of a deleted account are moved into a folder of another user", async () => {
    const { page } = admin;
    await choose(eva.email, "Delete…");
    await page.getByRole("dialog").getByText("Files of Eva Lind").waitFor();
    expect(await axeFindings(page, "[role=dialog]")).toEqual([]);
    await page.getByRole("dialog").getByRole("button", { name: "Delete account" }).click();
    await personOf(page, eva.email).waitFor({ state: "detached" });
    await page.getByRole("link", { name: "Holdfast" }).first().click();
    await rowOf(page, "Files of Eva Lind").dblclick();
    await rowOf(page, "a.bin").waitFor();
    await invited.page.reload();
    await invited.page.getByRole("button", { name: "Sign in" }).waitFor();
    expect([...admin.problems, ...invited.problems]).toEqual([]);
  });
});
