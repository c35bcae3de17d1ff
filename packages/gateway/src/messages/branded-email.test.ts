import { expect, test } from "vitest";
import { withBranding } from "./branded-email.ts";
import { linkTokenIn } from "./wording.ts";

const pageUrl = "https://drive.example.org";
const token = "a".repeat(43);
const text = `Eve shared <img src=x> https://evil.example/:\n${pageUrl}/f/1?a="b"\n\n${pageUrl}/invite#${token}\n\nBye\n`;
const message = { channel: "email", to: "ann@example.org", subject: "Hello", text, expiresAtMs: 0 } as const;
const branding = { name: "Studio", logoPng: new Uint8Array(0) };

test("an e-mail keeps its text, and its HTML part escapes everything and links only to the web app", () => {
  const branded = withBranding(message, branding, pageUrl);
  expect(branded).toMatchObject({ subject: "[Studio] Hello", text: `${text}\n-- \nStudio\n` });
  expect(linkTokenIn(branded.text)).toBe(token);
  expect(branded.branded?.html).toContain(
    `<p>Eve shared &#60;img src=x&#62; https://evil.example/:<br><a href="${pageUrl}/f/1?a=&#34;b&#34;">`,
  );
});

test("an SMS is never changed, and an e-mail is not changed without branding", () => {
  const sms = { ...message, channel: "sms" } as const;
  expect(withBranding(sms, branding, pageUrl)).toBe(sms);
  expect(withBranding(message, { ...branding, name: "" }, pageUrl)).toBe(message);
});
