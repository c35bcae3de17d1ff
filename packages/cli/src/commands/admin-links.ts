import { HoldfastError, listWords, must } from "@holdfast/base";
import type { Link, LinkPolicy } from "@holdfast/proto/model/v1/link";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable } from "../output.ts";
import { openSession, type Session } from "../session.ts";
import { pagesOf, sendChange, withRetries } from "../transfer/retry.ts";
import { oneOf, orZero, wholeNumber } from "../values.ts";
import { linkDocument, settingsLabel, stateLabel } from "./link-words.ts";
import { linkArgument, typedLinkId } from "./share-link.ts";
import { profileLabel } from "./share-words.ts";

export const adminLinksLs = defineCommand({
  name: "admin links ls",
  summary: "list everybody's links, without their addresses",
  examples: ["holdfast admin links ls"],
  async run(_given, { output }) {
    const session = await openSession();
    const links: Link[] = [];
    for await (const page of pagesOf((paging) => session.linkAdmin.listAllLinks(paging))) links.push(...page.links);
    output.document({ links: links.map(linkDocument) });
    const rows = links.map((link) => [
      String(link.linkId),
      link.entryName,
      profileLabel(link.owner),
      stateLabel(link),
      link.visitCount,
      settingsLabel(link),
    ]);
    const table = formatTable(["LINK", "TO", "OWNER", "STATE", "VISITS", "SETTINGS"], rows);
    output.line(links.length === 0 ? "There is no link." : table);
  },
});

export const adminLinksRm = defineCommand({
  name: "admin links rm",
  summary: "end anybody's link permanently",
  arguments: { link: linkArgument },
  examples: ["holdfast admin links rm 12"],
  async run({ link }, { output, signal }) {
    const session = await openSession();
    const linkId = typedLinkId(link) ?? (await linkIdAt(session, link));
    await sendChange(session.linkAdmin.removeAnyLink, { linkId }, signal);
    output.document({ linkId: String(linkId), ended: true });
    output.line(`Link ${linkId} has ended.`);
  },
});

async function linkIdAt(session: Session, address: string): Promise<bigint> {
  const [link] = (await withRetries(() => session.linkAdmin.listAllLinks({ address }))).links;
  if (link === undefined) throw new HoldfastError("notFound", "No link has this address.");
  return link.linkId;
}

export const adminLinksPolicy = defineCommand({
  name: "admin links policy",
  summary: "show or change what is demanded of links",
  details:
    "A link that does not comply stops working at once. It works again when it complies, or when the demand is dropped.",
  options: {
    links: { value: oneOf("allowed", "forbidden"), help: "whether there may be links at all" },
    password: { value: oneOf("optional", "required"), help: "whether links need a password" },
    expiry: { value: oneOf("optional", "required"), help: "whether links need an end date" },
    maxDays: { value: orZero("any", wholeNumber(3650)), help: "links need an end date within this many days" },
  },
  examples: ["holdfast admin links policy", "holdfast admin links policy --password required --max-days 30"],
  async run({ links, password, expiry, maxDays }, { output, signal }) {
    if (expiry === "optional" && maxDays !== undefined && maxDays > 0)
      throw new UsageError("--max-days demands an end date, so it can't go with --expiry optional.");
    const session = await openSession();
    const answer = await withRetries(() => session.linkAdmin.listAllLinks({ limit: 1 }));
    const before = must(answer.policy, "the policy is in the answer");
    const expiryDaysMax = expiry === "optional" ? 0 : (maxDays ?? before.expiryDaysMax);
    const policy = {
      isForbidden: links === undefined ? before.isForbidden : links === "forbidden",
      requiresPassword: password === undefined ? before.requiresPassword : password === "required",
      requiresExpiry: expiryDaysMax > 0 || (expiry === undefined ? before.requiresExpiry : expiry === "required"),
      expiryDaysMax,
    };
    if ([links, password, expiry, maxDays].some((option) => option !== undefined))
      await sendChange(session.linkAdmin.setLinkPolicy, { policy }, signal);
    output.document(policy);
    output.line(policySentence(policy));
  },
});

function policySentence(policy: Omit<LinkPolicy, "$typeName">): string {
  const { expiryDaysMax: days } = policy;
  if (policy.isForbidden) return "Links are forbidden. None works, and none can be made.";
  const expiry = days === 0 ? "an end date" : `an end date within ${days} ${days === 1 ? "day" : "days"}`;
  const demands = [...(policy.requiresPassword ? ["a password"] : []), ...(policy.requiresExpiry ? [expiry] : [])];
  if (demands.length === 0) return "Links are allowed without conditions.";
  return `Links need ${listWords(demands)}. Others don't work; \`holdfast admin links ls\` shows which.`;
}
