/** Whether a text is a telephone number in E.164 format, such as +4915112345678. */
export function isPhoneNumber(text: string): boolean {
  return /^\+[1-9][0-9]{5,14}$/.test(text);
}

/** A way to send a message to a person. */
export type ContactChannel = "email" | "sms";

/** Whether a value is a `ContactChannel`. */
export function isContactChannel(value: unknown): value is ContactChannel {
  return value === "email" || value === "sms";
}
