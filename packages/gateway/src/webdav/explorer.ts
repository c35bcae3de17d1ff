/**
 * Windows Explorer cannot read a folder that contains a name that Windows forbids. The gateway therefore replaces each
 * forbidden character with a private-use character, by adding 0xF000 to its code. WSL and Cygwin use the same mapping.
 * Names in Explorer's requests are converted back.
 */
import { header, type Exchange } from "../http/exchange.ts";

const privateUseBase = 0xf000;
/** The escape character. It precedes any private-use character that is part of the original name. */
const quote = "\uf000";

/** Whether the request comes from the WebDAV client of Windows. */
export function isExplorer({ request }: Exchange): boolean {
  return header(request, "user-agent")?.startsWith("Microsoft-WebDAV-MiniRedir") === true;
}

/** Converts a name to the form that Explorer is shown. */
export function toExplorerName(name: string): string {
  return name
    .replace(/[\uf000-\uf07f]/g, `${quote}$&`)
    .replace(/[<>:"\\|?*]|[. ]$/g, (character) => String.fromCharCode(privateUseBase + character.charCodeAt(0)));
}

/** Converts a name that Explorer has sent back to its original form. */
export function fromExplorerName(name: string): string {
  return name.replace(
    /\uf000[\uf000-\uf07f]|[\uf03c\uf03e\uf03a\uf022\uf05c\uf07c\uf03f\uf02a]|[\uf02e\uf020]$/g,
    (found) => (found.length === 2 ? found.slice(1) : String.fromCharCode(found.charCodeAt(0) - privateUseBase)),
  );
}
