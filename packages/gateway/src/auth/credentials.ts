import { HoldfastError } from "@holdfast/base";
import { checkEmail, checkPassword } from "./policy.ts";

/** Checks a new password. Errors: invalidArgument. */
export function requirePassword(password: string): void {
  const fault = checkPassword(password);
  if (fault !== undefined) throw new HoldfastError("invalidArgument", `${fault} Nothing was changed.`);
}

/** Checks an e-mail address. Errors: invalidArgument. */
export function requireEmail(email: string): void {
  const fault = checkEmail(email);
  if (fault !== undefined) throw new HoldfastError("invalidArgument", `${fault} Nothing was changed.`);
}
