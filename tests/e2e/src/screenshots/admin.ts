/** Screenshots of the Admin pages. */
import { randomBytes, randomUUID } from "node:crypto";
import { signIn, testUser } from "@holdfast/tests-harness";
import type { Browser } from "playwright-core";
import { addColleagues, capture, openSignedIn, record, type Cluster } from "./capture.ts";

/** Captures the forms that invite a user, create a team folder, and add an off-site target or a machine. */
export async function captureAdminTasks(browser: Browser, cluster: Cluster): Promise<void> {
  await addColleagues(await signIn(cluster.origin));
  const page = await openSignedIn(browser, cluster);
  const dialog = page.getByRole("dialog");

  await page.goto("/admin/people");
  await page.getByRole("button", { name: "Invite", exact: true }).click();
  await dialog
    .getByLabel("E-mail addresses")
    .fill("Grace Hopper <grace@example.org>\nalan@example.org\nedsger@example.org");
  await dialog.getByLabel("Group").fill("Staff");
  await capture(page, "invite-user");

  await page.goto("/admin/sharing");
  await page.getByRole("button", { name: "New team folder" }).click();
  await dialog.locator("[name=name]").fill("Projects");
  await dialog.getByPlaceholder("E-mail address or group").fill(testUser.email);
  await dialog.locator("[name=name]").focus();
  await capture(page, "team-folder");

  await page.goto("/admin/backup");
  await page.getByRole("button", { name: "Add a target" }).click();
  await dialog.getByLabel("Directory", { exact: true }).fill("/mnt/usb/holdfast");
  await dialog.getByLabel("Name", { exact: true }).fill("usb");
  await capture(page, "add-offsite-target");

  await page.goto("/admin/add");
  await page.getByRole("button", { name: "Continue with this machine only" }).click();
  await page.getByRole("button", { name: "Generate join command" }).waitFor();
  await capture(page, "add-machine");
}

/** These flags run each role in its own process and turn off restarts, so that a killed node stays offline. */
export const clusterFlags = ["--name", "office", "--processes", "--no-restart", "--chunk-size-bytes", "1048576"];

/** Captures the overview of a healthy cluster, the prediction for a removal, and a failure with its repair. */
export async function captureCluster(browser: Browser, cluster: Cluster): Promise<void> {
  const api = await signIn(cluster.origin);
  for (let number = 1; number <= 24; number++) await api.put(`Video ${number}.mp4`, randomBytes(3_000_000));
  // Slow the repair down, so that it takes about ten seconds.
  const command = { command: { case: "setTuning" as const, value: { repairBytesPerSecond: 600_000n } } };
  await api.admin.changeFleet({ requestId: randomUUID(), command });
  const page = await openSignedIn(browser, cluster);
  page.setDefaultTimeout(90_000);

  await page.setViewportSize({ width: 1366, height: 800 });
  await page.goto("/admin");
  await page.getByRole("heading", { name: "All 24 files have 3 replicas." }).waitFor();
  // Let the chart fill its first minute.
  await page.waitForTimeout(65_000);
  await capture(page, "admin-overview");

  await page.getByRole("button", { name: "Actions on node-2" }).click();
  await page.getByRole("menuitem", { name: "Remove…" }).click();
  await page
    .getByRole("dialog")
    .getByText(/^To copy/)
    .waitFor();
  await capture(page, "admin-drain");

  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Dismiss" }).click();
  await record(page, "admin-repair", async () => {
    await page.waitForTimeout(2000);
    await cluster.killRole("node-2");
    await page.getByText(/^Repaired /).waitFor();
    await page.waitForTimeout(2000);
  });
}
