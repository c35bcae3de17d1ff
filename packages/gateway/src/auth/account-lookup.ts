import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { ignoringKinds } from "@holdfast/base";
import { GetUserRequestSchema, type User } from "@holdfast/proto/master/v1/users";
import type { Masters, RequestScope } from "../fs/ports.ts";

/** Returns an account, including its password hash, or undefined if the account does not exist. */
export async function findUser(
  masters: Masters,
  which: MessageInitShape<typeof GetUserRequestSchema>,
  scope: Pick<RequestScope, "signal">,
): Promise<User | undefined> {
  const request = create(GetUserRequestSchema, which);
  return (await masters.queries.getUser(request, scope).catch(ignoringKinds("notFound")))?.user;
}
