import { HoldfastError, type Principal } from "@holdfast/base";
import { isPermittedByGateway, type Resources } from "@holdfast/domain/kernel";
import { PrincipalSchema, type Principal as WirePrincipal } from "@holdfast/proto/master/v1/principal";
import { plainOf } from "@holdfast/proto/plain";

/**
 * Returns the principal that sent a command or query. `fields` holds the request's plain fields, and `access` returns
 * the resources that the request needs.
 *
 * A request without a principal normally comes from the cluster itself, which may do everything. However, a request
 * that concerns files and has a `userId` must name its principal, and fails with `denied` if it does not. Throws
 * `invalidArgument` if a number is out of range.
 */
export function principalFromWire(wire: WirePrincipal | undefined, fields: object, access: () => Resources): Principal {
  if (wire === undefined) {
    if ("userId" in fields && !isPermittedByGateway(access()))
      throw new HoldfastError("denied", "The request does not identify its sender. Nothing was changed.");
    return { kind: "cluster" };
  }
  const { kind } = plainOf(PrincipalSchema, wire);
  if (kind.case === "account") return { kind: "account", ...kind.value };
  if (kind.case === "link") {
    const { client: _client, isAnonymous, ...link } = kind.value;
    const role = link.isUploadOnly ? "uploader" : "viewer";
    return { kind: "link", ...link, role: isAnonymous === true ? "anonymous" : role };
  }
  // A kind of principal that was added in a later version must not be mistaken for the cluster.
  if (wire.$unknown !== undefined && wire.$unknown.length > 0)
    throw new HoldfastError("denied", "This master does not support this kind of sender. Nothing was changed.");
  return { kind: "cluster" };
}
