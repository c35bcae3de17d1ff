import type { Locator, Page } from "playwright-core";

/** Opens the share dialog of an entry in the list, and returns its links once they are loaded. */
export async function openLinks(page: Page, name: string): Promise<Locator> {
  await page.locator(`[data-row][data-name=${JSON.stringify(name)}]`).click({ button: "right" });
  await page.getByRole("menuitem", { name: /^Share/ }).click();
  const section = page.getByRole("region", { name: "Public links" });
  await section.getByRole("button", { name: /^Link access/ }).waitFor();
  return section;
}

/** Creates a public link in the open share dialog. */
export async function allowAnyone(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Link access: Only people with access" }).click();
  await page.getByRole("menuitemradio", { name: /^Anyone with the link/ }).click();
  await page.getByRole("menu").waitFor({ state: "detached" });
}

/** Creates a public link to an entry in the list, closes the dialog, and returns the link's URL. */
export async function makeLink(page: Page, name: string): Promise<URL> {
  const section = await openLinks(page, name);
  await allowAnyone(page);
  const address = await section.getByLabel("Link URL").inputValue();
  await page.keyboard.press("Escape");
  await section.waitFor({ state: "detached" });
  return new URL(address);
}
