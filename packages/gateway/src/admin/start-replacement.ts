import { create } from "@bufbuild/protobuf";
import { decodeJoinToken, HoldfastError, hourMs, ignoreHoldfastError, isHoldfastError, toHex } from "@holdfast/base";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import type { Random } from "@holdfast/runtime";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import type { Fleet } from "./fleet.ts";
import { noLocalNodes, type LocalNodes } from "./local-nodes.ts";

export interface StartedReplacement {
  /** The new node's name on this machine. In the cluster, the new node takes over the old node's name. */
  readonly name: string;
  /** Id of the token that the new node joins with. */
  readonly joinTokenId: number;
}

/**
 * Starts a replacement node on this machine by creating a join token and passing it to the new node. The old node is
 * retired once the new node has joined.
 *
 * If the supervisor refuses to start the node, the gateway tries to revoke the token. A token that cannot be revoked
 * stays valid until it expires. Throws the same errors as `Fleet.createJoinToken` and `LocalNodes.start`.
 */
export type StartReplacement = (
  request: { readonly caller: Caller; readonly replacesNodeId: number },
  scope: RequestScope,
) => Promise<StartedReplacement>;

export interface ReplacementDeps {
  readonly fleet: Pick<Fleet, "createJoinToken" | "change">;
  readonly localNodes: Pick<LocalNodes, "list" | "start">;
  readonly random: Random;
}

/** Implements `StartReplacement`. */
export function createReplacementStart({ fleet, localNodes, random }: ReplacementDeps): StartReplacement {
  return async ({ caller, replacesNodeId }, scope) => {
    // Check this first, because creating a token revokes any existing token for the same node.
    if ((await localNodes.list(caller, scope)) === undefined) throw noLocalNodes();
    const options = { lifetimeMs: hourMs, label: "", replacesNodeId };
    const { joinToken, joinTokenId } = await fleet.createJoinToken(caller, options, scope);
    const token = decodeJoinToken(joinToken);
    if (!token.ok) throw new HoldfastError("internal", token.error);
    try {
      // An empty name asks for a new node.
      const name = await localNodes.start(caller, { name: "", joinSecret: token.value.secret }, scope);
      return { name, joinTokenId };
    } catch (error) {
      // The node may have started even though the response was lost, in which case it still needs the token.
      if (isHoldfastError(error, "unavailable", "deadline", "cancelled", "internal")) throw error;
      const command = { case: "revokeJoinToken", value: { joinTokenId, isAll: false } } as const;
      const requestId = toHex(random.bytes(16));
      const revocation = create(FleetCommandSchema, { command });
      // Ignore a failed revocation, because the administrator needs to see the original error. Nobody knows the token,
      // so it can safely be left to expire.
      await fleet.change(caller, revocation, { ...scope, requestId }).catch(ignoreHoldfastError);
      throw error;
    }
  };
}
