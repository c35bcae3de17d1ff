import { create, type Message } from "@bufbuild/protobuf";
import { PrincipalSchema, type Principal } from "@holdfast/proto/master/v1/principal";
import { QueryService } from "@holdfast/proto/master/v1/queries";

/** Returns the principal that a gateway sends for the account in `fields.userId`; undefined if there is no such field. */
export function principalOfUser(fields: object | undefined): Principal | undefined {
  if (fields === undefined || !("userId" in fields) || typeof fields.userId !== "bigint") return undefined;
  return create(PrincipalSchema, { kind: { case: "account", value: { userId: fields.userId } } });
}

/** Returns the request of a query, sent for the account in `fields.userId`. Fields that are not given have their defaults. */
export function queryRequestOf(method: keyof typeof QueryService.method, fields: object): Message {
  const principal = principalOfUser({ userId: 0n, ...fields });
  return create(QueryService.method[method].input, { principal, ...fields });
}
