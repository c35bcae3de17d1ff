import { HoldfastError } from "@holdfast/base";
import { checkCommonPassword } from "@holdfast/runtime/weak-passwords";
import { checkEmail, checkPassword } from "./policy.ts";

/** Checks a new account password. Errors: invalidArgument. */
export function requirePassword(
  password: string,
  { email, mayBeCommon = false }: { readonly email: string; readonly mayBeCommon?: boolean },
): void {
  const problem = checkPassword(password) ?? (mayBeCommon ? undefined : checkCommonPassword(password, email));
  if (problem !== undefined) throw new HoldfastError("invalidArgument", problem);
}

/** Checks an e-mail address. Errors: invalidArgument. */
export function requireEmail(email: string): void {
  const problem = checkEmail(email);
  if (problem !== undefined) throw new HoldfastError("invalidArgument", problem);
}
