import { hourMs, must, roles } from "@holdfast/base";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { apiOf } from "../../../packages/gateway/src/testing/calls.ts";
import {
  startOfficeServer,
  wopiSender,
  type FakeOfficeServer,
} from "../../../packages/gateway/src/testing/office-server.ts";
import { dropFiles, goWithin, mustSkipBrowser, rowOf } from "../src/browser.ts";
import { chooseFromMore } from "../src/choose-action.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "../src/cluster-page.ts";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();

/** Returns what the web app has posted to the office server's frame. */
async function postedAccess(page: Page) {
  const form = page.frameLocator("[title='Office editor']").getByText("access_token_ttl=");
  const [url, fields] = await form.evaluate((shown) => [location.href, shown.textContent] as const);
  const path = new URL(decodeURIComponent(/wopisrc=([^&]+)/i.exec(url)?.[1] ?? "")).pathname;
  return { path, accessToken: new URLSearchParams(fields).get("access_token") ?? "" };
}

describe.skipIf(mustSkipBrowser("the office editor"))("working on files together", () => {
  let office: FakeOfficeServer;
  let site: ClusterPage;
  beforeAll(async () => {
    office = await startOfficeServer();
    site = await startClusterPage({ gateway: { office: office.config } });
  });
  afterAll(() => site.stop().finally(office.stop));
  const api = () => apiOf(site.cluster.gateway, site.cluster.caller, site.cluster.scope());

  test("the office editor opens new and existing files, renews its token after a sleep, and warns of a problem", async () => {
    const send = wopiSender([site.cluster.origin]);
    const { page, problems, context } = await site.enter({ path: `/f/${await site.makeFolder("Office")}` });
    for (const [item, name] of [
      ["New presentation", "Untitled.pptx"],
      ["New spreadsheet", "Untitled.xlsx"],
    ] as const) {
      await press(page, "New");
      await page.getByRole("menuitem", { name: item }).click();
      await press(page, "Create file");
      const access = await postedAccess(page);
      expect((await send(access, "GetFile")).text).toMatch(name.endsWith("xlsx") ? "xl/workbook.xml" : "ppt/slides/");
      await send(access, "LOCK", { "X-WOPI-Lock": "a" });
      await press(page, "Close the editor");
      await rowOf(page, name).getByLabel(`Being edited by ${seedAccount.email}`).waitFor();
    }
    await rowOf(page, "Untitled.xlsx").dblclick();
    await press(page, "Edit");
    const first = await postedAccess(page);
    const wakeUp = () => page.evaluate(() => window.dispatchEvent(new Event("visibilitychange")));
    await page.clock.setSystemTime(Date.now() + 13 * hourMs);
    await wakeUp();
    await expect.poll(async () => (await postedAccess(page)).accessToken).not.toBe(first.accessToken);

    const revoked = await postedAccess(page);
    const { gateway, caller, scope } = site.cluster;
    const [newest] = await gateway.sessions.list(caller, scope());
    await gateway.sessions.revoke(caller, must(newest, "the token is a session").sessionId, scope());
    await wakeUp();
    await expect.poll(async () => (await postedAccess(page)).accessToken).not.toBe(revoked.accessToken);

    const renewed = await postedAccess(page);
    await send(renewed, "UNLOCK", { "X-WOPI-Lock": "a" });
    await api().trashEntry({ entryId: must(await site.find("/Office/Untitled.xlsx"), "it exists").entryId });
    await wakeUp();
    await page.getByRole("alert").getByText("download a copy").waitFor();
    expect(await postedAccess(page)).toEqual(renewed);
    await press(page, "Close the editor");

    await goWithin(page, "/security");
    await press(page, "Sign out Office editor");
    for (const access of [first, renewed])
      await expect.poll(async () => (await send(access, "GetFile")).status).toBe(401);

    await goWithin(page, "/admin/settings");
    await page.getByText("Holdfast and the office server can reach each other.").waitFor();
    office.responses.wopiAccessCheck = '{"status":"HostNotFound"}';
    await press(page, "Check again");
    await page.getByRole("alert").getByText("Set --office-callback-url").waitFor();
    expect(problems).toEqual([]);
    await context.close();
  });

  test("an editor locks a file, replaces it and unlocks it, and the owner can break the lock", async () => {
    const entryId = await site.makeFolder("Drawings");
    await site.cluster.put("plan.dwg", Buffer.from("first"), { parent: String(entryId) });
    await api().setShares({ entryId, granteeNames: [collaborator.email], role: roles.editor });
    const { page } = await site.enter({ account: collaborator, path: `/f/${entryId}` });
    const { page: owner } = await site.enter({ path: `/f/${entryId}` });
    const choose = async (by: Page, item: string, state: "visible" | "detached") => {
      await rowOf(by, "plan.dwg").click({ button: "right" });
      await chooseFromMore(by, item);
      if (by === owner) await press(owner, "Break the lock");
      for (const one of [page, owner])
        await rowOf(one, "plan.dwg").getByLabel(`Locked by ${collaborator.email}`).waitFor({ state });
    };
    await choose(page, "Lock file", "visible");
    await dropFiles(page, [{ name: "plan.dwg", text: "second" }]);
    await page.getByRole("button", { name: "Replace" }).click();
    await press(page, "Upload 1 file");
    await expect.poll(async () => String(await site.read("/Drawings/plan.dwg"))).toBe("second");
    await choose(page, "Unlock", "detached");
    await choose(page, "Lock file", "visible");
    await choose(owner, "Unlock", "detached");
  });
});
