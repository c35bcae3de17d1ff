/** The parts that the details panel, the dialog for new keys and the warnings share to offer the application data setting. */
import type { ReactNode } from "react";
import { t, tRich } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { HelpLink } from "../../ui/help-link.tsx";
import { devices } from "./device-client.ts";

/** Marks a folder as application data, or removes the mark. */
export async function setAppData(entryId: bigint, isOn: boolean): Promise<void> {
  await devices.setAppData({ requestId: randomHex(), entryId, isOn });
}

/** Explains which protections the setting turns off, and points to Object Lock. */
export function AppDataExplanation(): ReactNode {
  return (
    <>
      {t(
        "The folder’s files are excluded from search, previews, recent files and warnings about mass changes. When an app deletes or overwrites its own files, they can’t be restored.",
      )}{" "}
      {tRich("To protect backups from a stolen key, use <lock>Object Lock</lock>.", {
        lock: (text) => <HelpLink page="how-to/protect-backups-with-object-lock">{text}</HelpLink>,
      })}
    </>
  );
}
