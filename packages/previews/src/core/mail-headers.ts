import type { TextCollector } from "./document-text.ts";

/** The e-mail headers that are shown. Missing or empty headers are omitted. */
interface MailHeaders {
  readonly from: string;
  readonly to: string;
  readonly cc: string;
  /** A date in ISO 8601 and UTC is reformatted. Any other text is shown as it is. */
  readonly date: string | undefined;
  readonly subject: string | undefined;
}

/** Writes the header lines above the body of an e-mail. They look the same for every e-mail format. */
export function writeMailHeaders({ from, to, cc, date, subject }: MailHeaders, collector: TextCollector): void {
  const shownDate = date?.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d)[\d:.]*Z$/, "$1 $2 UTC");
  for (const [label, value] of Object.entries({ From: from, To: to, Cc: cc, Date: shownDate, Subject: subject })) {
    if (value) collector.write(`${label}: ${value}`);
    collector.separate("line");
  }
  collector.separate("paragraph");
}
