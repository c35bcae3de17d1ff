import { readFile, stat } from "node:fs/promises";
import { brandingLimits, HoldfastError, logoTooLargeMessage } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { openSession } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, localEntry } from "../../values.ts";

export const adminBranding = defineCommand({
  name: "admin branding",
  summary: "show or change the organisation's name and logo",
  details: "They appear on the sign-in page, in the header of the web app, on public links and in e-mails.",
  options: {
    name: { value: anyText("NAME"), help: "the organisation's name" },
    logo: { value: localEntry, help: "a PNG, JPEG, WebP or SVG file of up to 700 kB" },
    removeName: { help: "remove the name" },
    removeLogo: { help: "remove the logo" },
  },
  examples: ["holdfast admin branding", 'holdfast admin branding --name "Harbour Studio" --logo logo.svg'],
  async run(given, { output, signal }) {
    if ((given.removeName && given.name !== undefined) || (given.removeLogo && given.logo !== undefined))
      throw new UsageError("You cannot set and remove the name or the logo in the same command.");
    const change = {
      name: given.removeName ? "" : given.name,
      logo: given.removeLogo ? new Uint8Array(0) : await readLogo(given.logo),
    };
    const session = await openSession();
    if ((change.name ?? change.logo) !== undefined) await sendChange(session.admin.setBranding, change, signal);
    const { name, logoPath } = await withRetries(() => session.admin.getBranding({}));
    const logoUrl = logoPath === "" ? null : `${session.profile.server}/${logoPath}`;
    output.document({ name: name || null, logoUrl });
    output.line(`Name: ${name || "not set"}`);
    output.line(`Logo: ${logoUrl ?? "not set"}`);
  },
});

async function readLogo(path: string | undefined): Promise<Uint8Array | undefined> {
  if (path === undefined) return undefined;
  const { size } = await stat(path);
  if (size > brandingLimits.uploadBytesMax) throw new HoldfastError("invalidArgument", logoTooLargeMessage);
  if (size === 0) throw new HoldfastError("invalidArgument", `${path} is empty. Nothing was changed.`);
  return readFile(path);
}
