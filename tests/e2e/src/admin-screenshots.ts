import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { signIn, startLocalCluster, testUser } from "@holdfast/tests-conformance";
import { launchBrowser, openVisitor, signInByCookie } from "./browser.ts";

/** Takes screenshots of the Admin pages on a real cluster: `node tests/e2e/src/admin-screenshots.ts [folder]`. */
const folder = path.resolve(process.argv[2] ?? path.join(import.meta.dirname, "../../../docs/images"));
await mkdir(folder, { recursive: true });
const cluster = await startLocalCluster({
  flags: ["--name", "cellar", "--processes", "--no-restart", "--chunk-size-bytes", "1048576"],
});
const browser = await launchBrowser({ isWhole: true });
try {
  const edge = await signIn(cluster.origin);
  for (let number = 1; number <= 24; number++) await edge.put(`Film ${number}.mp4`, randomBytes(3_000_000));
  // Slow down the repair, so that the screenshot shows it in progress.
  const command = { command: { case: "setTuning" as const, value: { repairBytesPerSecond: 600_000n } } };
  await edge.admin.changeFleet({ requestId: randomBytes(16).toString("hex"), command });
  const visitor = await openVisitor(browser, { url: cluster.origin });
  const { page } = visitor;
  page.setDefaultTimeout(90_000);
  const take = async (name: string, width: number, height: number) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme: name.endsWith("dark") ? "dark" : "light" });
    await page.waitForTimeout(1_000);
    await page.screenshot({ path: path.join(folder, `${name}.png`) });
  };
  await signInByCookie(visitor, testUser);
  await page.goto("/admin");
  await page.getByRole("heading", { name: "All 24 files have 3 replicas." }).waitFor();
  await page.waitForTimeout(10_000);
  await take("admin-light", 1280, 1300);
  await page.getByRole("button", { name: "Actions on node-2" }).click();
  await page.getByRole("menuitem", { name: "Drain…" }).click();
  await page
    .getByRole("dialog")
    .getByText(/^To copy/)
    .waitFor();
  await take("admin-drain-light", 1280, 800);
  await page.keyboard.press("Escape");
  await page.reload();
  await cluster.kill("node-2");
  await page
    .getByRole("region", { name: "Repair" })
    .getByText(/^[23]\d MB of/)
    .waitFor();
  await take("admin-repair-light", 1280, 1040);
  await take("admin-repair-dark", 1280, 1520);
  await take("admin-phone", 390, 844);
} finally {
  await browser.close();
  await cluster.destroy();
}
process.exit();
