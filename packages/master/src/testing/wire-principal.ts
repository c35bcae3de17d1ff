import { create } from "@bufbuild/protobuf";
import { PrincipalSchema, type Principal } from "@holdfast/proto/master/v1/master";

/** Returns the principal that a gateway sends for the account in `fields.userId`; undefined if there is no such field. */
export function principalOfUser(fields: object | undefined): Principal | undefined {
  if (fields === undefined || !("userId" in fields) || typeof fields.userId !== "bigint") return undefined;
  return create(PrincipalSchema, { kind: { case: "account", value: { userId: fields.userId } } });
}
