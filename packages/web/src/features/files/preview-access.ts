import { isHoldfastError, must } from "@holdfast/base";
import type { MoveEffect } from "@holdfast/proto/master/v1/shares";
import { explainFailure, failureText } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";

/** The entries to move, and their destination. `name` is set if a single entry gets a new name. */
interface PlannedMove {
  readonly ids: readonly number[];
  readonly parentId: number;
  readonly name?: string;
}

/**
 * Asks the server how a move or a rename would change access, and returns the warnings that the user must confirm. If
 * the server cannot be asked, the warnings say so.
 */
export async function accessWarnings(
  { ids, parentId, name = "" }: PlannedMove,
  describe: (effect: MoveEffect) => readonly string[],
): Promise<readonly string[]> {
  try {
    const { shares } = await import("../../lib/share-client.ts");
    const request = { entryIds: ids.map(BigInt), targetParentId: BigInt(parentId), targetName: name };
    return describe(must((await shares.previewMove(request)).effect, "the answer has the effect"));
  } catch (thrown) {
    // A user may rename an item that was shared with them without having access to its folder.
    if (name !== "" && isHoldfastError(thrown, "notFound", "denied")) return [];
    return [
      t("Holdfast could not check whether this move changes who has access."),
      failureText(explainFailure(thrown)),
    ];
  }
}
