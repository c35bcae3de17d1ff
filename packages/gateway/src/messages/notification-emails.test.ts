import { create } from "@bufbuild/protobuf";
import { NotificationSchema } from "@holdfast/proto/master/v1/activity";
import { expect, it } from "vitest";
import { notificationMessage } from "./notification-emails.ts";

it("a name can't begin a line in an e-mail", () => {
  const one = create(NotificationSchema, {
    who: "Eve\r\nSecond line",
    text: "sent\u2028it",
    entryId: 7n,
    folderId: 7n,
  });
  const { subject, text } = notificationMessage([one, one], "https://example.org");
  expect(subject).toBe("Eve Second line sent it, and 1 more");
  expect(text.split("\n").slice(0, 2)).toEqual(["Eve Second line sent it:", "https://example.org/f/7"]);
});
