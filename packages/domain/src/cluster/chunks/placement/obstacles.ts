/** Explains why nodes cannot take a new replica. The explanations are phrases, because users see them in errors. */
import { howToMakeRoom, joinSentences, phrase, type Phrase } from "@holdfast/base";
import { refuseVerbatim, type Refused } from "../../../kernel/refusals.ts";
import type { PlacementNode } from "../../nodes/placement-nodes.ts";

/** The reason why a node cannot take a new replica. If the node is not live, the reason is its liveness. */
export type Obstacle = "inactive" | Exclude<PlacementNode["liveness"], "live"> | "full" | "unwritable";

/** A node that cannot take a new replica. */
export interface BlockedNode {
  readonly name: string;
  readonly obstacle: Obstacle;
}

const namedNodesMax = 8;

/** Returns a clause such as "node-2 is offline". */
export function describeObstacle({ name, obstacle }: BlockedNode): Phrase {
  switch (obstacle) {
    case "inactive":
      return phrase("{name} is not active", { name });
    case "unknown":
      return phrase("{name} has not reported yet", { name });
    case "suspect":
      return phrase("{name} is not responding", { name });
    case "dead":
      return phrase("{name} is offline", { name });
    case "full":
      return phrase("{name} has too little free space", { name });
    case "unwritable":
      return phrase("{name} has a disk that is not writable", { name });
  }
}

/**
 * Refuses a write because too few nodes can take a replica. The refusal is `noSpace` if freeing up space would solve the
 * problem, and `unavailable` otherwise.
 */
export function refusePlacement(
  blocked: readonly BlockedNode[],
  { available, required }: { readonly available: number; readonly required: number },
): Refused {
  const nodes = describeNodes(blocked);
  const fullCount = blocked.filter(({ obstacle }) => obstacle === "full").length;
  if (available + fullCount >= required) {
    const full = phrase("The cluster is full ({nodes}). Nothing was changed.", { nodes });
    return refuseVerbatim("noSpace", joinSentences(full, howToMakeRoom));
  }
  const tooFew = phrase(
    "Too few storage nodes are available: {available} of the {required} required ({nodes}). Nothing was changed. Try again later, or ask an administrator to check the nodes.",
    { available, required, nodes },
  );
  return refuseVerbatim("unavailable", tooFew);
}

function describeNodes(blocked: readonly BlockedNode[]): Phrase {
  if (blocked.length === 0) return phrase("no other node has joined");
  const nodes = blocked
    .slice(0, namedNodesMax)
    .map(describeObstacle)
    .reduce((first, second) => phrase("{first}, {second}", { first, second }));
  const count = blocked.length - namedNodesMax;
  return count > 0 ? phrase("{nodes}, and {count} more", { nodes, count }) : nodes;
}
