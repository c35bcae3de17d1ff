import { create } from "@bufbuild/protobuf";
import { languages } from "@holdfast/i18n";
import { NotificationSchema } from "@holdfast/proto/master/v1/activity";
import { expect, it } from "vitest";
import { invitationMessage, linkTokenIn, notificationMessage } from "./wording.ts";

it("a name cannot start a new line in an e-mail", () => {
  const one = create(NotificationSchema, {
    who: "Eve\r\nSecond line",
    text: "sent\u2028it",
    entryId: 7n,
    folderId: 7n,
  });
  const { subject, text } = notificationMessage([one, one], "https://example.org", "en");
  expect(subject).toBe("Eve Second line sent it (and 1 more notification)");
  expect(text.split("\n").slice(0, 2)).toEqual(["Eve Second line sent it:", "https://example.org/f/7"]);
});

it("an e-mail quotes a reply, but its copy for the outbox does not", () => {
  const reply = create(NotificationSchema, { who: "Bob", text: "replied", quote: "Make it red.\n\nThanks" });
  const { text, outboxText } = notificationMessage([reply], "https://example.org", "en");
  expect(text).toContain("Bob replied:\n> Make it red.\n>\n> Thanks\nhttps://");
  expect(outboxText).toContain("Bob replied:\nhttps://");
});

it("an e-mail names the expiry date of a share", () => {
  const share = create(NotificationSchema, { who: "Bob", text: "shared", expiresAtMs: BigInt(Date.UTC(2027, 1, 1)) });
  expect(notificationMessage([share], "", "en").text).toContain("Your access expires on 31 January 2027 at 23:59 UTC.");
});

it("finds the token in an invitation in every language, but not in a name that looks like a link", () => {
  const linkWith = (letter: string) => `https://example.org/invite#${letter.repeat(43)}`;
  for (const language of languages) {
    const { text } = invitationMessage(
      { name: linkWith("x"), sender: { email: "ada@example.org" }, link: linkWith("a") },
      language,
    );
    expect(linkTokenIn(text)).toBe("a".repeat(43));
  }
});
