import type { Page } from "playwright-core";
import { expect } from "vitest";

/** Opens the dialog for an action on a node. */
export async function chooseAction(page: Page, node: string, action: string): Promise<void> {
  const item = page.getByRole("menuitem", { name: action });
  const anyItem = page.getByRole("menuitem").first();
  // An open menu does not update, so keep reopening the menu until the action appears.
  await expect
    .poll(
      async () => {
        await page.getByRole("button", { name: `Actions on ${node}`, exact: true }).click();
        await anyItem.waitFor();
        if (await item.isVisible()) return true;
        await page.keyboard.press("Escape");
        await anyItem.waitFor({ state: "hidden" });
        return false;
      },
      { timeout: 20_000 },
    )
    .toBe(true);
  await item.click();
  await page.getByRole("dialog").waitFor();
}

/** Chooses an item in the submenu "More" of the open menu. */
export async function chooseFromMore(page: Page, name: string, how: "click" | "tap" = "click"): Promise<void> {
  await page.getByRole("menuitem", { name: "More", exact: true })[how]();
  await page.getByRole("menuitem", { name, exact: true })[how]();
}
