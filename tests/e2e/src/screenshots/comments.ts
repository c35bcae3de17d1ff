/** The screenshot of a photo with pinned comments. */
import { randomUUID } from "node:crypto";
import { must, roles } from "@holdfast/base";
import { signIn } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { openVisitor, signInByCookie } from "../browser.ts";
import { commentsOf } from "../comments.ts";
import { makeSampleFiles } from "../sample-files.ts";
import { capture, openSignedIn, type Cluster } from "./capture.ts";

const photo = "First light over the fells.jpg";

/** Lets two people discuss a photo, and captures the owner's view. */
export async function captureComments(browser: Browser, cluster: Cluster): Promise<void> {
  const api = await signIn(cluster.origin);
  const colleague = { email: "jonna@example.org", password: randomUUID() };
  await api.admin.changeUser({ userId: (await api.admin.createUser(colleague)).userId, name: "Jonna Berg" });
  const sample = (await makeSampleFiles(browser)).find(({ name }) => name === photo);
  const { entry } = await api.drive.createFolder({ requestId: randomUUID(), name: "Brochure" });
  const folderId = must(entry, "the folder was created").entryId;
  const stored = await api.put(photo, must(sample, "the photo is a sample").bytes, { parentId: folderId });
  const { entryId } = (await stored.json()) as { entryId: string };
  const share = { entryId: folderId, granteeNames: [colleague.email], role: roles.commenter };
  await api.share.setShares({ requestId: randomUUID(), ...share });

  const owner = await openSignedIn(browser, cluster);
  const visitor = await openVisitor(browser, { url: cluster.origin });
  await signInByCookie(visitor, colleague);
  for (const page of [owner, visitor.page]) await page.goto(`/f/${folderId}?preview=${entryId}&comment=0`);
  await addPinned(visitor.page, { x: 200, y: 110 }, "Is there enough room for the headline here?");
  await addPinned(visitor.page, { x: 520, y: 330 }, "This corner will be too dark in print.");
  await commentsOf(owner)
    .getByRole("article")
    .filter({ hasText: "too dark" })
    .getByRole("button", { name: "Reply" })
    .click();
  await owner.getByRole("textbox", { name: "Reply" }).pressSequentially("Good point, @Jo");
  await owner.getByRole("option", { name: "Jonna Berg" }).click();
  await owner.keyboard.type("– I’ll brighten it today.");
  await owner.keyboard.press("Control+Enter");
  await owner.getByRole("textbox", { name: "Reply" }).waitFor({ state: "detached" });
  await commentsOf(owner).getByRole("article").getByText("too dark").click();
  await capture(owner, "comments");
}

async function addPinned(page: Page, position: { readonly x: number; readonly y: number }, text: string) {
  await page.getByRole("group", { name: "Pins" }).waitFor();
  await page.getByRole("img", { name: photo }).click({ position });
  await page.keyboard.insertText(text);
  await page.keyboard.press("Control+Enter");
  await page.locator("article[aria-current=true]").getByText(text).waitFor();
}
