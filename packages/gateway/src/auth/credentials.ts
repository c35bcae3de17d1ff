import { HoldfastError } from "@holdfast/base";
import { checkEmail, checkPassword } from "./policy.ts";

/** Checks a new password. Errors: invalidArgument. */
export function requirePassword(password: string): void {
  const problem = checkPassword(password);
  if (problem !== undefined) throw new HoldfastError("invalidArgument", `${problem} Nothing was changed.`);
}

/** Checks an e-mail address. Errors: invalidArgument. */
export function requireEmail(email: string): void {
  const problem = checkEmail(email);
  if (problem !== undefined) throw new HoldfastError("invalidArgument", `${problem} Nothing was changed.`);
}
