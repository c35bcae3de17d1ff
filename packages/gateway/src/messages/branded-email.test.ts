import { create } from "@bufbuild/protobuf";
import { NotificationSchema } from "@holdfast/proto/master/v1/activity";
import { Engine } from "mrml";
import { expect, test } from "vitest";
import { withBranding } from "./branded-email.ts";
import { invitationMessage, linkTokenIn, notificationMessage, type Wording } from "./wording.ts";

const pageUrl = "https://drive.example.org";
const token = "a".repeat(43);
const link = `${pageUrl}/invite#${token}`;
const branding = { name: "Studio", logoPng: new Uint8Array(0) };

function compose(wording: Wording) {
  const message = withBranding({ ...wording, to: "ann@example.org", expiresAtMs: 0 }, branding, pageUrl);
  const result = new Engine().toHtml(message.branded?.mjml ?? "");
  const html = result.type === "success" ? result.content : expect.fail(result.message);
  const links = [...html.matchAll(/<a href="([^"]*)"[^>]*>([^<]*)</g)].map(([, url, label]) => `${label}: ${url}`);
  return { ...message, html, links };
}

const shared = (entryId: bigint, who = "Maria Lopez") =>
  create(NotificationSchema, { kind: "shared", who, text: "shared it", entryId, folderId: entryId, actor: {} });

test("an invitation comes from its sender, and has one button and a plain-text part", () => {
  const sender = { name: "Maria Lopez", email: "maria@example.org" };
  const email = compose(invitationMessage({ name: "Ann", sender, link }, "en"));
  expect(email.subject).toBe("[Studio] Maria Lopez has invited you to Holdfast");
  expect(email.author).toEqual({ name: "Maria Lopez", replyAddress: "maria@example.org" });
  expect(email.links).toEqual([`Accept the invitation: ${link}`]);
  expect(linkTokenIn(email.text)).toBe(token);
  expect(email.text).toMatch(/\n-- \nStudio\n$/);
});

test("a character that XML forbids does not cost the recipient the e-mail", () => {
  expect(compose(notificationMessage([shared(7n, "Mal\uffff")], pageUrl, "en")).html).toContain("Mal\ufffd");
});

test("one notification is opened by the button, and several are listed as links", () => {
  const one = compose(notificationMessage([shared(7n)], pageUrl, "en"));
  expect([one.author?.name, one.links[0]]).toEqual(["Maria Lopez", `Open in Holdfast: ${pageUrl}/f/7`]);
  const two = compose(notificationMessage([shared(7n), shared(8n, "Ben")], pageUrl, "en"));
  expect(two.author).toBeUndefined();
  expect(two.links.slice(0, 3)).toEqual([
    `Maria Lopez shared it: ${pageUrl}/f/7`,
    `Ben shared it: ${pageUrl}/f/8`,
    `Open in Holdfast: ${pageUrl}/`,
  ]);
});

test("the HTML part escapes everything, and links only to the web app", () => {
  const text = `</mj-text><b>Eve</b> & https://other.example/\n> ]]> <i>\n\nSee ${pageUrl}/f/1?a="b"\n`;
  const { html, links } = compose({ channel: "email", subject: "</mj-title><b>", text });
  expect(html).not.toMatch(/<b>Eve|<i>|<\/mj-/);
  expect(links).toEqual([`${pageUrl}/f/1?a=&quot;b&quot;: ${pageUrl}/f/1?a=&quot;b&quot;`]);
});

test("an SMS is never changed", () => {
  const sms = { channel: "sms", to: "+4915112345678", subject: "", text: "Hello", expiresAtMs: 0 } as const;
  expect(withBranding(sms, branding, pageUrl)).toBe(sms);
});
