import { counted, HoldfastError, listWords, must } from "@holdfast/base";
import type { Link, LinkPolicy } from "@holdfast/proto/model/v1/link";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, withOwnCommands } from "../../output.ts";
import { openSession, type Session } from "../../session.ts";
import { pagesOf, sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, oneOf, orZero, wholeNumber } from "../../values.ts";
import { linkDocument, settingsLabel, stateLabel } from "../sharing/link-words.ts";
import { linkArgument, typedLinkId } from "../sharing/share-link.ts";
import { profileLabel } from "../sharing/share-words.ts";

export const adminLinkLs = defineCommand({
  name: "admin link ls",
  summary: "list the public links of all users, without their URLs",
  examples: ["holdfast admin link ls"],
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
    const table = formatTable(["LINK", "ITEM", "OWNER", "STATE", "VISITS", "SETTINGS"], rows);
    output.line(links.length === 0 ? "There are no public links." : table);
  },
});

export const adminLinkRevoke = defineCommand({
  name: "admin link revoke",
  summary: "permanently revoke any user's public link",
  arguments: { link: linkArgument },
  examples: ["holdfast admin link revoke 12"],
  async run({ link }, { output, signal }) {
    const session = await openSession();
    const linkId = typedLinkId(link) ?? (await linkIdAt(session, link));
    await sendChange(session.linkAdmin.removeAnyLink, { linkId }, signal);
    output.document({ linkId: String(linkId), ended: true });
    output.line(`Link ${linkId} was revoked.`);
  },
});

export const adminLinkRelease = defineCommand({
  name: "admin link release",
  summary: "make an S3 bucket private, and let any account use its public name",
  details:
    "A public bucket name stays reserved for its owner, even after the bucket is deleted. After you release the name, the next account that uses it controls what its old URLs show.",
  arguments: { name: { value: anyText("NAME"), help: "the name of a public bucket" } },
  examples: ["holdfast admin link release assets"],
  async run({ name }, { output, signal }) {
    const session = await openSession();
    await sendChange(session.linkAdmin.removeAnyLink, { bucketName: name }, signal);
    output.document({ name, released: true });
    output.line(`The public bucket name "${name}" was released.`);
  },
});

async function linkIdAt(session: Session, address: string): Promise<bigint> {
  // The server treats an empty address as a request for all links, and the first of them would then be revoked.
  if (address === "") throw new UsageError("LINK is empty. Specify the number or URL of a public link.");
  const [link] = (await withRetries(() => session.linkAdmin.listAllLinks({ address }))).links;
  if (link === undefined) throw new HoldfastError("notFound", "No public link has this URL.");
  // A bucket can have several links, and revoking only the first could leave the URL working.
  if (link.bucket !== undefined)
    throw new UsageError(
      `This URL belongs to the public bucket "${link.bucket.name}". Revoke its links by their numbers, which \`holdfast admin link ls\` shows.`,
    );
  return link.linkId;
}

export const adminLinkPolicy = defineCommand({
  name: "admin link policy",
  summary: "show or change the requirements for public links",
  details:
    "A link that does not meet the requirements stops working immediately. It works again when it meets them, or when you remove the requirement.",
  options: {
    links: { value: oneOf("allowed", "forbidden"), help: "whether users can share with public links" },
    password: { value: oneOf("optional", "required"), help: "whether links require a password" },
    expiry: { value: oneOf("optional", "required"), help: "whether links require an expiry date" },
    maxDays: { value: orZero("any", wholeNumber(3650)), help: "require links to expire within this many days" },
  },
  examples: ["holdfast admin link policy", "holdfast admin link policy --password required --max-days 30"],
  async run({ links, password, expiry, maxDays }, { output, signal }) {
    if (expiry === "optional" && maxDays !== undefined && maxDays > 0)
      throw new UsageError("--max-days requires an expiry date, so you cannot combine it with --expiry optional.");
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
    output.line(withOwnCommands(policySentence(policy)));
  },
});

function policySentence(policy: Omit<LinkPolicy, "$typeName">): string {
  const { expiryDaysMax: days } = policy;
  if (policy.isForbidden)
    return "Public links are turned off. Existing links do not work, and new links cannot be created.";
  const expiry = days === 0 ? "an expiry date" : `an expiry date within ${counted(days, "day")}`;
  const required = [...(policy.requiresPassword ? ["a password"] : []), ...(policy.requiresExpiry ? [expiry] : [])];
  if (required.length === 0) return "Public links are allowed without restrictions.";
  return `Public links require ${listWords(required)}. To see which links have stopped working, run: holdfast admin link ls`;
}
