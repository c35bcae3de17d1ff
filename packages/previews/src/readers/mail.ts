import PostalMime, { type Address } from "postal-mime";
import type { TextCollector } from "../core/document-text.ts";
import { writeMailHeaders } from "../core/mail-headers.ts";
import { fileInMemory } from "../decoders/source-file.ts";
import type { ReadEmbedded } from "./embedded.ts";
import { readHtml } from "./markup.ts";

/** Writes the text of an e-mail, or of all e-mails in an mbox file. `readEmbedded` is called for each attachment. */
export async function readMail(bytes: Uint8Array, collector: TextCollector, readEmbedded: ReadEmbedded): Promise<void> {
  const whole = Buffer.from(bytes).toString("latin1");
  const messages = whole.startsWith("From ") ? whole.split(/^From \S+ .*\d{4}.*\r?\n/m) : [whole];
  for (const message of messages.filter((message) => message !== "")) {
    if (!collector.wantsMore()) return;
    const mail = await PostalMime.parse(Buffer.from(message, "latin1"));
    const { from, to, cc, date, subject } = mail;
    collector.beginSection("body");
    writeMailHeaders({ from: namesOf(from && [from]), to: namesOf(to), cc: namesOf(cc), date, subject }, collector);
    // HTML is preferred, because the plain alternative sometimes only says that there is an HTML version.
    if (mail.html) readHtml(mail.html, collector);
    else collector.write(mail.text ?? "");
    for (const { filename, content, related } of mail.attachments) {
      if (related === true || !collector.wantsMore()) continue;
      collector.beginSection("attachment", filename ?? "");
      await readEmbedded(() => fileInMemory(filename ?? "", Buffer.from(content as ArrayBuffer)));
    }
  }
}

function namesOf(addresses: readonly Address[] = []): string {
  const nameOf = ({ name, address }: Address): string =>
    name && address ? `${name} <${address}>` : name || (address ?? "");
  return addresses.flatMap((address) => (address.group ?? [address]).map(nameOf)).join(", ");
}
