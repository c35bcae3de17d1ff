import { create, fromBinary } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { ApproveUnlockRequestSchema, ClusterEncryptionSchema } from "@holdfast/proto/encryption/v1/encryption";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, inject, test } from "vitest";
import { createBackupKey, SimulatedOffsite } from "../../packages/gateway/src/testing/simulated-offsite.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, launchBrowser, mustSkipBrowser, untilFocused, type Visitor } from "./src/browser.ts";
import { seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { answerOverview, madeUpOverview } from "./src/made-up-overview.ts";
import { translateLikeChrome } from "./src/translate-like-chrome.ts";

/** The tests run in order on one in-memory cluster. The last test destroys its files. */
describe.skipIf(mustSkipBrowser("admin pages"))("the Admin pages other than the overview", () => {
  let browser: Browser;
  let shown: ClusterPage;
  let visitor: Visitor;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    shown = await startClusterPage({ browser, createOffsiteWorker: new SimulatedOffsite().createOffsiteWorker });
    for (const name of ["node-3", "node-4"])
      await shown.administer({
        case: "labelNode",
        value: { nodeId: await shown.nodeId(name), zone: "attic", rack: "" },
      });
    visitor = await shown.enter({ path: "/admin/nodes/node-9" });
    page = visitor.page;
    page.setDefaultTimeout(60_000);
  });
  afterEach(() => expect(visitor.problems).toEqual([]));
  afterAll(async () => {
    await shown.stop();
    await browser.close();
  });

  const open = async (...names: readonly string[]) => {
    for (const name of names) await page.getByRole("link", { name, exact: true }).first().click();
  };
  const press = (name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();
  const section = (name: string) => page.getByRole("region", { name, exact: true });
  const action = (title: string) => page.locator(`[data-action='${title}']`);
  const confirm = async (verb: string) => {
    await press(`${verb}…`);
    await page.getByRole("dialog").getByRole("button", { name: verb }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  };
  const machineOf = (name: string) =>
    must(
      shown.cluster.cluster.nodes.find(({ machine }) => machine.name === name),
      "it is a node",
    ).machine;

  test("a node's actions state their effect or refusal in their rows, and work by keyboard", async () => {
    await page.getByRole("heading", { name: "The cluster has no node “node-9”" }).waitFor();
    await open("All machines and nodes");
    await open("node-2");
    await page.getByText("If node-2 failed, all files would stay readable").waitFor();
    await action("Remove")
      .getByText(/^Moves [\d.]+ [kM]B.* and then removes it permanently$/)
      .waitFor();
    await action("Maintenance")
      .getByText(/^\d+ chunks? would have too few replicas$/)
      .waitFor();
    await action("Drain")
      .getByText(/^Moves its data to other nodes: [\d.]+ [kM]B/)
      .waitFor();
    await shown.administer({ case: "setHousekeeping", value: { isRepairPaused: true } });
    await action("Maintenance").getByRole("button").press("Enter");
    await page.getByLabel(/^Reason/).press("Escape");
    await untilFocused(action("Maintenance").getByRole("button", { expanded: false }));
    await page.keyboard.press("Enter");
    const start = page.getByRole("button", { name: "Start maintenance" });
    await expect.poll(() => start.isEnabled()).toBe(true);
    expect(await axeFindings(page)).toEqual([]);
    await page.getByLabel(/^Reason/).fill("a new fan");
    await page.keyboard.press("Enter");
    await page.getByText("“a new fan”").waitFor();
    await action("End maintenance").waitFor();
    await untilFocused(page.getByRole("list", { name: "Actions" }));
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    const end = page.getByRole("button", { name: "End maintenance", exact: true });
    await expect.poll(() => end.isEnabled()).toBe(true);
    await end.press("Enter");
    await action("Drain").waitFor();
    expect((await shown.fleet()).tasks).toEqual([]);
  });

  test("a mail server can be saved, and its password is not shown again", async () => {
    await open("Settings");
    await page.getByLabel("SMTP server").fill("mail.example.org");
    await page.getByLabel("Sender address").fill("files@example.org");
    await page.getByLabel("SMTP user name").fill("files");
    await press("Save mail server");
    await page.getByRole("alert").getByText("Enter the password for the mail server.").waitFor();
    await page.getByLabel("SMTP password").fill("swordfish");
    await press("Save mail server");
    await expect.poll(() => page.getByPlaceholder("Unchanged").inputValue()).toBe("");
    await press("Remove mail server");
    await page.getByText("The mail server was removed").waitFor();
  });

  test("an alert URL can be saved and removed, and only its host is shown again", async () => {
    await page.getByLabel("Alert URL").fill("https://ntfy.example.org/secret-topic");
    await press("Save alert URL");
    await page.getByText("Alerts are also sent to ntfy.example.org.").waitFor();
    await expect.poll(() => page.getByLabel("New alert URL").inputValue()).toBe("");
    await press("Remove alert URL");
    await page.getByText("The alert URL was removed").waitFor();
  });

  test("the settings keep working, and show current text, after the browser has translated them", async () => {
    const kept =
      "No server is set up for this message, or sending is suspended, so it was placed in the outbox on the People page.";
    const status = page.getByRole("status").filter({ hasText: /outbox/i });
    await press("Send a test message");
    await expect.poll(() => status.textContent()).toBe(kept);
    await translateLikeChrome(page);
    await expect.poll(() => status.textContent()).toBe(kept.toUpperCase());
    await press("SEND A TEST MESSAGE");
    await expect.poll(() => status.textContent()).toBe(kept);
    await open("ADVANCED");
    await page.getByLabel("Repair speed").fill("80");
    await page.getByText("A node copies 100 GB in 21 min for repair").waitFor();
    await translateLikeChrome(page);
    await page.getByLabel("Repair speed").fill("160");
    await page.getByText("A node copies 100 GB in 10 min for repair").waitFor();
    await page.reload();
  });

  test("settings are validated before they can be saved, and take effect afterwards", async () => {
    await open("Storage");
    await press("Change class…");
    await page.getByRole("radio", { name: /^Custom/ }).check();
    const replicas = page.getByLabel("Replicas per chunk");
    await replicas.selectOption("9");
    await page.getByRole("alert").getByText("9 replicas require 9 active nodes").waitFor();
    await expect.poll(() => page.getByRole("button", { name: "Keep 9 replicas" }).isDisabled()).toBe(true);
    await replicas.selectOption("4");
    await press("Keep 4 replicas");
    await page.getByText("The cluster will keep 4 replicas").waitFor();
    await shown.administer({ case: "setReplication", value: { replication: 3 } });
    await open("Settings", "Advanced");
    await untilFocused(page.getByRole("link", { name: "Advanced" }));
    const rate = page.getByLabel("Repair speed");
    await rate.fill("fast");
    await page.getByText("Enter a number above 0, or leave this blank.").waitFor();
    await rate.fill("0.01");
    await page.getByRole("alert").getByText("A rate must be between").waitFor();
    await rate.fill("80");
    await page.getByText("A node copies 100 GB in 21 min for repair").waitFor();
    await press("Save");
    await page.getByRole("button", { name: "Save", exact: true }).waitFor({ state: "detached" });
    await untilFocused(page.locator("main section").filter({ has: rate }));
    await open("General");
    await page.getByLabel("Days in the trash").fill("7");
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("button", { name: "Save", exact: true, disabled: false }).waitFor();
    await page.keyboard.press("Enter");
    await expect
      .poll(() => shown.fleet())
      .toMatchObject({ trashDays: 7, tuning: { repairBytesPerSecond: 80_000_000n } });
  });

  test("a join command is shown once, and its token is listed and can be revoked", async () => {
    await open("Add a machine");
    await press(/^attic/);
    await page.getByLabel("Valid for").selectOption("10 minutes");
    await press("Generate join command");
    await page.getByText(/^npx holdfast join hfj_[\w-]{40,75} --zone attic$/).waitFor();
    await untilFocused(section("Run the join command on the new machine"));
    await page.getByRole("heading", { name: "Waiting for the machine" }).waitFor();
    await page.getByText("unused, valid for 10 min").waitFor();
    await press(/^Revoke/);
    await page.getByRole("button", { name: /^Revoke/ }).waitFor({ state: "detached" });
    expect((await shown.fleet()).joinTokens).toEqual([]);
  });

  test("simulating a failure changes nothing; balancing can be paused and a scrub can be started", async () => {
    await open("Storage", "Health");
    const before = shown.cluster.commands.filter((name) => name === "fleet").length;
    await page
      .locator("[data-weakest='Pair of nodes']")
      .getByText(/^Without node-\d+ and node-\d+/)
      .waitFor();
    await press("Test a failure…");
    await page.getByRole("checkbox", { name: "node-1" }).check();
    await page.getByText("every chunk keeps a replica").waitFor();
    for (const node of await page.getByRole("checkbox").all()) await node.check();
    await page.getByRole("list", { name: "Examples of unreadable files" }).getByRole("listitem").first().waitFor();
    await page.getByLabel("Failure to simulate").selectOption("All nodes in zone attic");
    await page.getByText("Without zone attic").waitFor();
    await page.keyboard.press("Escape");
    await page.getByLabel("Chunk ID").fill("99999");
    await press("Look up");
    await page.getByRole("alert").getByText("99999").waitFor();
    expect(shown.cluster.commands.filter((name) => name === "fleet")).toHaveLength(before);

    await confirm("Pause balancing");
    await page.getByTestId("balancing").getByText("Paused.").waitFor();
    await confirm("Resume balancing");
    await press("Scrub now…");
    await press("Start scrub");
    const scrubs = async () => (await shown.nodes()).map(({ scrub }) => scrub?.requestedPerMille);
    await expect.poll(scrubs, { timeout: 30_000 }).toEqual([1000, 1000, 1000, 1000]);
    await page.getByTestId("scrub").getByText("100 % of the data verified").waitFor();
  });

  for (const theme of inject("isSoak") ? (["light", "dark"] as const) : (["dark"] as const))
    test(`the pages pass the accessibility checks in the ${theme} theme, and fit into 360 px`, async () => {
      const phone = await shown.enter({ theme, width: 360, height: 740, isTouch: true, path: "/admin/nodes/node-1" });
      const { page: small } = phone;
      const fits = async (heading: string) => {
        await small.getByRole("heading", { name: heading, exact: true }).waitFor();
        const whole = small.getByRole("region", { name: / page$/ });
        const overflowPx = () => whole.evaluate((region) => region.scrollWidth - region.clientWidth);
        await expect.poll(overflowPx, { message: heading }).toBe(0);
        expect([heading, await axeFindings(small)]).toEqual([heading, []]);
      };
      await small.getByRole("navigation", { name: "Breadcrumbs" }).getByRole("link").last().tap();
      await small.waitForURL("**/admin/machines/*");
      await small.getByRole("button", { name: "Test a failure" }).tap();
      await fits("Actions");
      await goWithin(small, "/admin/machines?tab=masters");
      await small.getByText("had just started and found no leader").waitFor();
      await fits("Members");
      for (const [path, heading] of inject("isSoak")
        ? [
            ["storage?tab=health", "Integrity check (fsck)"],
            ["settings?tab=advanced", "Version"],
            ["add", "Free space"],
          ]
        : []) {
        await small.goto(`/admin/${path}`);
        await fits(heading ?? "");
      }
      expect(phone.problems).toEqual([]);
      await phone.context.close();
    });

  test("an off-site target can be added and backed up to, and a file can be restored from its snapshot", async () => {
    await createBackupKey(shown.cluster);
    await open("Backup");
    await press("Add a target");
    await page.getByLabel("Name").fill("usb");
    const directory = page.getByLabel("Directory", { exact: true });
    await directory.fill("usb");
    await directory.press("Enter");
    await page.getByRole("alert").getByText("Enter the full path of the directory").waitFor();
    await directory.fill("/mnt/usb");
    await directory.press("Enter");
    await page.getByRole("heading", { name: "usb", exact: true }).waitFor();
    await press("Back up now");
    await page.getByRole("heading", { name: /^Backup finished/ }).waitFor();
    await press(/^Browse and restore/);
    await page.getByRole("button", { name: seedAccount.email, exact: true }).press("Enter");
    await untilFocused(page.getByRole("navigation", { name: "Current folder" }));
    await press("Restore notes.md…");
    await page.getByLabel("Name of the new folder").fill("Recovered");
    await press("Restore");
    await page.getByText("restored to the folder “Recovered”").waitFor();
    expect(await shown.read("/Recovered/notes.md")).toEqual(await shown.read("/notes.md"));
    expect(await axeFindings(page)).toEqual([]);
  });

  if (inject("isSoak"))
    // `packages/gateway/src/webhooks/webhooks.io.test.ts` covers the same operations without a browser.
    test("a webhook destination can be added, tested and removed", async () => {
      await open("Settings", "Webhooks");
      await press("Add a destination");
      await page.getByLabel("Name").fill("primary");
      await page.getByLabel("URL").fill(new URL("/api/no-such-route", page.url()).href);
      expect(await axeFindings(page)).toEqual([]);
      await page.getByLabel("URL").press("Enter");
      await section("primary").getByText("arn:minio:sqs::primary:webhook", { exact: true }).waitFor();
      await press("Send a test event");
      await page.getByText("The destination answered with HTTP status").first().waitFor();
      expect(await axeFindings(page)).toEqual([]);
      await press("Remove");
      await press("Remove destination");
      await page.getByText("There are no destinations yet.").waitFor();
    });

  test("a locked machine is approved for the address that the administrator has seen", async () => {
    const request = { machineId: 3, name: "host-3", address: "192.168.1.12" };
    const encryption = create(ClusterEncryptionSchema, { waiting: [request] });
    await answerOverview(page, async () => ({ ...madeUpOverview(3, 1), encryption }));
    await open("Machines", "Encryption");
    await page.locator("[data-machine='host-1']").getByText("unknown", { exact: true }).waitFor();
    await press("Approve host-3 at 192.168.1.12…");
    encryption.waiting = create(ClusterEncryptionSchema, { waiting: [{ ...request, address: "203.0.113.9" }] }).waiting;
    await page.getByText("The request comes from 203.0.113.9.").waitFor();
    const [sent] = await Promise.all([page.waitForRequest(/ApproveUnlock$/), press("Approve")]);
    const body = must(sent.postDataBuffer() ?? undefined, "the request has a body");
    expect(fromBinary(ApproveUnlockRequestSchema, body)).toMatchObject({ machineId: 3, address: "192.168.1.12" });
    await page.getByRole("dialog").getByRole("alert").waitFor();
    await press("Cancel");
    await page.unroute(/GetOverview$/);
  });

  test("files with too few replicas are listed, and fsck finds and deletes unreadable files", async () => {
    // An empty file needs no node, so it must survive.
    await shown.cluster.put("empty.txt", Buffer.alloc(0));
    await open("Storage", "Health");
    await press("Run check");
    await page.getByText("No files have missing chunks. There are no unused chunks.").waitFor();
    await confirm("Resume repair");
    for (const name of ["node-1", "node-2", "node-3", "node-4"]) machineOf(name).pause();
    const song = section("Files with too few replicas").getByRole("row", { name: "/song idea.flac" });
    await song.getByText("none: can’t be read").waitFor();
    await song.getByRole("button").click();
    await expect
      .poll(() =>
        section("Look up a chunk")
          .getByText(/^offline since/)
          .count(),
      )
      .toBeGreaterThan(2);
    await press("Run check");
    await section("Files that can’t be read")
      .getByRole("row", { name: "/song idea.flac" })
      .getByText("unavailable")
      .waitFor();
    await expect.poll(() => page.getByRole("button", { name: /^Delete .* permanently$/ }).count()).toBe(0);
    await page.getByLabel("Treat offline nodes and disks as permanently lost").check();
    await expect.poll(() => page.getByRole("button", { name: /^Delete .* permanently$/ }).isDisabled()).toBe(true);
    expect(await axeFindings(page)).toEqual([]);
    expect(await shown.names("/")).toContain("song idea.flac");
    const typed = page.getByLabel("Type “delete” to confirm");
    await typed.fill("delete");
    // The form is hidden while the cluster is not responding, and keeps its input.
    await page.route(/GetOverview$/, (route) => route.abort());
    await typed.waitFor({ state: "hidden" });
    await page.unroute(/GetOverview$/);
    await press(/^Delete .* permanently$/);
    await page.getByText("No files have missing chunks.").waitFor();
    expect(await shown.names("/")).not.toContain("song idea.flac");
    expect(await shown.names("/")).toContain("empty.txt");

    await page.goto("/admin/nodes/node-1");
    await page.getByText("Disk usage is not available.").waitFor();
    await page.getByRole("img", { name: "Disk usage is not known" }).waitFor();
  });
});
