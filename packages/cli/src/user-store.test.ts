import { expect, test } from "vitest";
import { UserStore } from "./user-store.ts";

test("a phone number that the gateway would refuse at startup is not stored", async () => {
  const user = { email: "ada@example.org", password: "long enough", channels: [], isAdmin: false, isForced: true };
  const adding = new UserStore("/dev/null/users.json").add({ ...user, phone: "0151 12345678" });
  await expect(adding).rejects.toThrow("international format");
});
