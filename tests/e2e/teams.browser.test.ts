import { must } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { apiOf } from "../../packages/gateway/src/testing/calls.ts";
import { axeFindings } from "./src/accessibility.ts";
import { goWithin, mustSkipBrowser, rowOf, untilFocused } from "./src/browser.ts";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "./src/cluster-page.ts";
import { allowAnyone } from "./src/links.ts";

/** The web app's counterpart of `packages/cli/src/commands/sharing/team.io.test.ts`. The tests run in order. */
describe.skipIf(mustSkipBrowser("teams"))("groups, team folders and transfers", () => {
  let shown: ClusterPage;
  let admin: Page;
  let member: Page;

  beforeAll(async () => {
    shown = await startClusterPage();
    admin = (await shown.enter({ path: "/admin/people?tab=groups" })).page;
    member = (await shown.enter({ account: collaborator, path: "/" })).page;
  });
  afterAll(async () => shown.stop());

  const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
  const closeDialog = (page: Page) =>
    page.getByRole("dialog").getByRole("button", { name: "Close", exact: true }).click();
  const fill = (label: string, text: string) => admin.getByLabel(label, { exact: true }).fill(text);
  const submit = async (verb: string) => {
    await press(admin, verb);
    await admin.getByRole("dialog").waitFor({ state: "detached" });
  };
  const choose = async (name: string, action: string) => {
    await press(admin, `Actions on ${name}`);
    await admin.getByRole("menuitem", { name: action }).click();
  };
  const idOf = async (path: string) => must(await shown.find(path), "the entry is there").entryId;

  test("a member of a group that manages a team folder can restore from its trash", async () => {
    await press(admin, "New group");
    await fill("Name", "Board");
    await submit("Create group");
    await choose("Board", "Members");
    for (const { email } of [seedAccount, collaborator]) await admin.getByRole("checkbox", { name: email }).check();
    await submit("Save");
    await goWithin(admin, "/admin/sharing");
    await press(admin, "New team folder");
    await fill("Name", "Studio");
    await fill("Manager", "Board");
    await submit("Create team folder");
    await member.getByRole("treeitem", { name: "Studio" }).waitFor();
    expect(await axeFindings(member)).toEqual([]);
    await member.getByRole("list", { name: "Team folders" }).getByRole("link", { name: "Studio" }).click();
    const crumbs = member.getByRole("navigation", { name: "Breadcrumb" });
    await expect.poll(() => crumbs.getByRole("listitem").allInnerTexts()).toEqual(["Team folders", "Studio"]);
    await crumbs.getByRole("link", { name: "Team folders" }).click();
    await rowOf(member, "Studio").waitFor();

    await shown.makeFolder("Drafts");
    await goWithin(admin, "/");
    await rowOf(admin, "Drafts")
      .getByRole("link")
      .dragTo(admin.getByRole("treeitem", { name: "Studio" }));
    await admin.getByRole("button", { name: "Move", exact: true }).click();
    await expect.poll(() => shown.names("/Team folders/Studio")).toEqual(["Drafts"]);
    const id = await idOf("/Team folders/Studio/Drafts");
    await shown.cluster.gateway.files(shown.cluster.caller, shown.cluster.scope()).remove({ id });
    await member.setViewportSize({ width: 390, height: 700 });
    await goWithin(member, "/");
    await member.getByRole("list", { name: "Team folders" }).waitFor();
    await goWithin(member, "/trash");
    await rowOf(member, "Drafts").waitFor();
    await expect.poll(() => member.getByRole("button", { name: "Empty trash" }).count()).toBe(0);
    await press(member, "Location: All locations");
    await member.getByRole("menuitem", { name: "Studio" }).click();
    await rowOf(member, "Drafts").waitFor();
    await press(member, "Restore Drafts");
    await expect.poll(() => shown.names("/Shared with me/Studio")).toEqual(["Drafts"]);
  });

  test("an editor can create a link and invite a guest once a manager allows it", async () => {
    await goWithin(admin, "/admin/sharing");
    await press(admin, "New team folder");
    await fill("Name", "Atelier");
    await submit("Create team folder");
    const entryId = await idOf("/Team folders/Atelier");
    const api = apiOf(shown.cluster.gateway, shown.cluster.caller, shown.cluster.scope());
    await api.setShares({ entryId, granteeNames: [collaborator.email], role: Role.EDITOR });
    await goWithin(member, `/f/${await shown.makeFolder("Logos", entryId)}`);
    await member.getByRole("button", { name: /^Access/ }).click();
    await member.getByText("ask a manager to turn on “Editors can create public links”").waitFor();
    await closeDialog(member);
    await choose("Atelier", "Members");
    const setting = admin.getByRole("checkbox", { name: "Editors can create public links" });
    await setting.press("Space");
    await expect.poll(() => setting.isChecked()).toBe(true);
    expect(await axeFindings(admin, "[role=dialog]")).toEqual([]);
    await press(member, "Share");
    await allowAnyone(member);
    await member.getByText("Anyone with the link can view and download").waitFor();
    const guestField = member.getByRole("combobox", { name: "Add guests by e-mail address" });
    await guestField.fill("kim@client.example");
    await member.getByRole("dialog").getByRole("button", { name: "Share", exact: true }).click();
    await press(member, "Invite anyway");
    const members = member.getByRole("group", { name: "Who has access" });
    await members.getByRole("button", { name: /^kim@client.example/ }).waitFor();
    await expect.poll(() => members.getByRole("button").count()).toBe(1);
    await closeDialog(member);
    await closeDialog(admin);
  });

  test("the Share dialog fits with three people and two links, and has one link to copy", async () => {
    await admin.setViewportSize({ width: 1366, height: 800 });
    await press(admin, "Share");
    await allowAnyone(admin);
    await press(admin, "Upload-only link");
    await admin.getByRole("button", { name: "Revoke…" }).waitFor();
    await expect.poll(() => admin.getByRole("button", { name: /^Copy/ }).count()).toBe(1);
    for (const part of [admin.getByRole("dialog"), admin.getByRole("group", { name: "Who has access" })])
      await expect.poll(() => part.evaluate((one) => one.scrollHeight - one.clientHeight)).toBe(0);
    expect(await axeFindings(admin, "[role=dialog]")).toEqual([]);
    await press(admin, "Revoke…");
    await press(admin, "Revoke link");
    await admin.getByText("Anyone with the link can upload files").waitFor({ state: "detached" });
    await press(admin, "Add another link");
    await admin.getByRole("button", { name: "Revoke…" }).waitFor();
    await press(admin, "Link access: Anyone with the link");
    await admin.getByRole("menuitemradio", { name: /^Only people with access/ }).click();
    await admin.getByRole("menu").waitFor({ state: "detached" });
    await admin.getByText("Revoke all 2 links").waitFor();
    await untilFocused(admin.getByRole("button", { name: "Revoke links" }));
    await admin.keyboard.press("Enter");
    await untilFocused(admin.getByRole("button", { name: "Link access: Only people with access" }));
    await closeDialog(admin);
  });

  test("a manager restricts a folder, which disappears for an editor until they are added to it", async () => {
    const parentId = await idOf("/Team folders/Atelier");
    const entryId = await shown.makeFolder("Fees", parentId);
    await goWithin(member, `/f/${parentId}`);
    await rowOf(member, "Fees").waitFor();
    await goWithin(admin, `/f/${entryId}`);
    await press(admin, "Share");
    await admin.getByRole("checkbox", { name: "Restrict this folder" }).press("Space");
    await rowOf(member, "Fees").waitFor({ state: "detached" });
    await admin
      .getByRole("group", { name: "Who has access" })
      .getByText(collaborator.email)
      .waitFor({ state: "detached" });
    expect(await axeFindings(admin, "[role=dialog]")).toEqual([]);
    await admin.getByRole("combobox", { name: "Add people and groups" }).fill(collaborator.email);
    await admin.getByRole("dialog").getByRole("button", { name: "Share", exact: true }).click();
    await rowOf(member, "Fees").getByRole("img", { name: "Restricted" }).waitFor();
    await expect.poll(() => admin.getByRole("checkbox", { name: "Restrict this folder" }).isChecked()).toBe(true);
    await closeDialog(admin);
  });

  test("a manager who creates a folder in place of a restricted one is asked whether to open it", async () => {
    const parentId = await idOf("/Team folders/Atelier");
    const api = apiOf(shown.cluster.gateway, shown.cluster.caller, shown.cluster.scope());
    await api.trashEntry({ entryId: await idOf("/Team folders/Atelier/Fees") });
    await rowOf(member, "Fees").waitFor({ state: "detached" });
    await goWithin(admin, `/f/${parentId}`);
    await press(admin, "New");
    await admin.getByRole("menuitem", { name: "New folder" }).click();
    await fill("Folder name", "Fees");
    await press(admin, "Create folder");
    await untilFocused(admin.getByRole("button", { name: "Keep restricted" }));
    expect((await shown.find("/Team folders/Atelier/Fees"))?.isRestricted).toBe(true);
    await submit("Remove restriction");
    await rowOf(member, "Fees").waitFor();
  });

  test("an editor's request for a move opens the manager's Move dialog at the destination", async () => {
    const [entryId, folderId] = [await idOf("/Team folders/Atelier/Logos"), await idOf("/Team folders/Studio/Drafts")];
    await goWithin(member, `/open/${entryId}?move=${folderId}`);
    await press(member, "Move to Drafts");
    await press(member, "Send request");
    await admin.getByRole("button", { name: /^Notifications/ }).click();
    await admin.getByRole("link", { name: "asked you to move “Logos”" }).click();
    await admin.getByRole("dialog", { name: "Move “Logos”" }).getByRole("button", { name: "Move to Drafts" }).waitFor();
    await press(admin, "Cancel");
  });

  test("a folder is offered and accepted, and the former owner's open page updates", async () => {
    await goWithin(member, "/shared");
    await goWithin(admin, `/f/${await idOf("/Recipes")}`);
    await press(admin, "Share");
    await press(admin, "Transfer ownership…");
    await admin.getByRole("combobox", { name: /^New owner/ }).fill(collaborator.email);
    await submit("Transfer");
    await press(member, "Offers (1)");
    await member.getByRole("button", { name: "Accept Recipes" }).waitFor();
    expect(await axeFindings(member, "[role=dialog]")).toEqual([]);
    await press(member, "Accept Recipes");
    await admin.getByRole("navigation", { name: "Breadcrumb" }).getByText("Shared with me").waitFor();
  });

  test("an administrator sees an account's shares, and removes them when disabling the account", async () => {
    await goWithin(admin, "/admin/people");
    await choose(collaborator.email, "Groups");
    await admin.getByRole("checkbox", { name: "Board" }).uncheck();
    await submit("Save");
    await choose(collaborator.email, "Disable");
    await admin.getByText(`This user shares 1 item with ${seedAccount.email}`).waitFor();
    await admin.getByRole("radio", { name: "Revoke all shares and links" }).check();
    await submit("Disable");
    expect(await shown.names("/Shared with me")).toEqual([]);
    expect(await shown.names("/Team folders")).toEqual(["Atelier", "Studio"]);
  });
});
