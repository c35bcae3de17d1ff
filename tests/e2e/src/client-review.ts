/** The story of a design studio that has a client review a logo. The manager and the client use the same kind of input. */
import { must, roles } from "@holdfast/base";
import { signIn } from "@holdfast/tests-harness";
import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { Requester } from "../../../packages/gateway/src/fs/requester.ts";
import { apiOf } from "../../../packages/gateway/src/testing/calls.ts";
import { axeFindings } from "./accessibility.ts";
import { untilFocused } from "./browser.ts";
import { collaborator, seedAccount, type ClusterPage } from "./cluster-page.ts";
import { commentsOf, logoSvg, pinPlace } from "./comments.ts";
import { choose, press, pressMenuItem, typeInto, type Input } from "./input.ts";

interface Way {
  readonly width: number;
  readonly input: Input;
}

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole("button", { name, exact: true });

/** Plays the story, and returns the accessibility violations and the errors of both people's pages. */
export async function reviewWithClient(shown: ClusterPage, { width, input }: Way): Promise<string[]> {
  const email = `${input}${width}@client.example`;
  const folderId = await createTeamFolder(shown, `Studio ${input} ${width}`);
  const device = { width, isTouch: input === "touch" };
  const visitors = [await shown.enter({ ...device, path: `/f/${folderId}` }), await shown.visit(device)] as const;
  const [{ page: manager }, { page: client }] = visitors;
  const designer = await signIn(shown.cluster.origin, collaborator);
  await designer.put("Logo.svg", logoSvg("teal"), { parentId: folderId });

  await invite(manager, email, input);
  await openComments(manager, input);
  await commentsOf(manager).getByText("Nobody has commented on this file in Holdfast yet.").waitFor();

  await signInAsGuest(client, (pattern) => readOutbox(shown, email, pattern));
  await openComments(client, input);
  const place = await placePin(client, input);
  await typeInto(commentsOf(client).getByRole("textbox"), "Make it <b>red</b> @ad", input);
  const option = client.getByRole("option", { name: seedAccount.email });
  await option.waitFor();
  const findings = await axeFindings(client, "[role=dialog]");
  await (input === "keyboard" ? client.keyboard.press("Enter") : press(option, input));
  await press(button(commentsOf(client), "Comment"), input);

  const thread = commentsOf(manager).getByRole("article", { name: `Comment by ${email} (Guest)` });
  await thread.getByText(`Make it <b>red</b> @${seedAccount.email}`).waitFor();
  await thread.getByText("Guest", { exact: true }).waitFor();
  await expect.poll(() => pinPlace(manager, button(manager, `Pin 1: comment by ${email} (Guest)`))).toEqual(place);

  await press(button(manager, "More actions"), input);
  const chooser = manager.waitForEvent("filechooser");
  // On a phone, the menu also has the actions of the toolbar, so the rare ones are in a submenu.
  if (width < 600) await pressMenuItem(manager.getByRole("menuitem", { name: "More" }), input);
  await choose(manager.getByRole("menuitem", { name: "Upload a new version…" }), input);
  await (await chooser).setFiles({ name: "Red.svg", mimeType: "image/svg+xml", buffer: logoSvg("red") });
  await press(button(thread, "Show that version"), input);
  await manager.getByText("You are viewing an earlier version").waitFor();
  await press(button(thread, "Resolve"), input);
  await thread.getByText(`Resolved by ${seedAccount.email}`).waitFor();
  findings.push(...(await axeFindings(manager, "[role=dialog]")));

  const ownThread = commentsOf(client).getByRole("article");
  await ownThread.getByText(`Resolved by ${seedAccount.email}`).waitFor();
  await ownThread.getByText("Written on an earlier version.").waitFor();
  // A commenter cannot open older versions.
  await expect.poll(() => button(ownThread, "Show that version").count()).toBe(0);
  for (const { leave } of visitors) await leave();
  return [...findings, ...visitors.flatMap(({ problems }) => problems)];
}

/** Creates a team folder that `seedAccount` manages and `collaborator` can edit, and returns its id. */
async function createTeamFolder({ cluster }: ClusterPage, name: string): Promise<bigint> {
  const asManager = () => new Requester(cluster.masters, cluster.caller, cluster.scope());
  const { outcome } = await asManager().execute("createTeamFolder", { name, managerName: seedAccount.email });
  const entryId = must(outcome?.entryId, "the team folder was created");
  await asManager().execute("setShares", { entryId, granteeNames: [collaborator.email], role: roles.editor });
  return entryId;
}

async function invite(page: Page, email: string, input: Input): Promise<void> {
  await page.locator("[data-row]").waitFor();
  await press(button(page, "Share"), input);
  const dialog = page.getByRole("dialog");
  await untilFocused(dialog);
  await typeInto(dialog.getByRole("combobox"), email, input);
  await press(button(dialog, "Role: can view"), input);
  await choose(page.getByRole("menuitemradio", { name: "Can comment" }), input);
  await press(button(dialog, "Share"), input);
  await untilFocused(dialog.getByRole("group", { name: `${email} is outside your organisation.` }));
  // The cluster cannot send e-mail, so its messages go to the outbox.
  await press(button(dialog, "Invite anyway"), input);
  await button(dialog, `${email} (Guest): can comment`).waitFor();
  await press(button(dialog, "Close"), input);
  await dialog.waitFor({ state: "detached" });
}

/** Waits for a message to an address in the administrator's outbox, and returns the part that matches a pattern. */
async function readOutbox({ cluster }: ClusterPage, email: string, pattern: RegExp): Promise<string> {
  const find = async () => {
    const { messages } = await apiOf(cluster.gateway, cluster.caller, cluster.scope()).listOutbox({ withTexts: true });
    return messages.flatMap(({ to, text }) => (to === email ? (pattern.exec(text)?.[0] ?? []) : []))[0];
  };
  await expect.poll(find).toBeDefined();
  return must(await find(), "the message is still in the outbox");
}

async function signInAsGuest(page: Page, read: (pattern: RegExp) => Promise<string>): Promise<void> {
  await page.goto(await read(/\/guest\?\S+/));
  await untilFocused(page.getByLabel("E-mail"));
  await page.keyboard.press("Enter");
  await untilFocused(page.getByLabel("Code"));
  await page.keyboard.insertText(await read(/^\d{3} \d{3}/));
}

/** Opens the only file in the folder, and then its comments. */
async function openComments(page: Page, input: Input): Promise<void> {
  const row = page.locator("[data-row][data-name='Logo.svg']");
  await (input === "mouse" ? row.dblclick() : press(row, input));
  await untilFocused(page.getByRole("dialog", { name: "Logo.svg" }));
  await press(button(page, "Comments"), input);
  await untilFocused(commentsOf(page));
}

/** Places a pin away from the centre of the image, and returns its place. */
async function placePin(page: Page, input: Input) {
  const addPin = button(page, "Add a pin");
  const pin = page.getByRole("application", { name: "New pin" });
  await addPin.waitFor();
  if (input === "keyboard") {
    await press(addPin, input);
    await untilFocused(pin);
    for (const key of ["Shift+ArrowLeft", "Shift+ArrowUp", "ArrowLeft", "Enter"]) await page.keyboard.press(key);
  } else {
    const image = page.getByRole("img", { name: "Logo.svg" });
    await page.getByRole("group", { name: "Pins" }).waitFor();
    await image[input === "touch" ? "tap" : "click"]({ position: { x: 60, y: 40 } });
  }
  await expect.poll(async () => Math.max(...(await pinPlace(page, pin)))).toBeLessThan(45);
  return pinPlace(page, pin);
}
