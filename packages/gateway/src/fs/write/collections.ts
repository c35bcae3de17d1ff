import { must } from "@holdfast/base";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import type { AccessConsent } from "@holdfast/proto/model/v1/model";
import { derivedRequestId } from "../request-id.ts";
import type { Requester } from "../requester.ts";

/**
 * Changes a caller's collections during one request. The masters do a limited amount of work for each command, so these
 * methods repeat their commands until nothing is left. Each command gets an id that a retry of the request gets too.
 */
export class Collections {
  readonly #requester: Requester;
  #commandCount = 0;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** Adds items, and returns the id of the collection. If `collectionId` is 0, it creates an album with `name`. */
  async add(
    target: {
      readonly collectionId: bigint;
      readonly name?: string;
      readonly consent: AccessConsent;
      readonly appPasswordSha256?: Uint8Array | undefined;
    },
    entryIds: readonly bigint[],
  ): Promise<bigint> {
    let { collectionId } = target;
    await this.#repeat(entryIds, async ({ execute }, left) => {
      const done = await execute("addToCollection", { ...target, collectionId, entryIds: left });
      collectionId = must(done.outcome?.entryId, "a collection has an id");
      return done;
    });
    return collectionId;
  }

  remove(collectionId: bigint, entryIds: readonly bigint[]): Promise<void> {
    return this.#repeat(entryIds, ({ execute }, left) =>
      execute("removeFromCollection", { collectionId, entryIds: left }),
    );
  }

  /** Gives all items of a collection to new links or grantees. */
  async grant(collectionId: bigint, receiverIds: readonly bigint[]): Promise<void> {
    const { entryIds } = await this.#requester.query("getCollection", { collectionId });
    for (const receiverId of receiverIds)
      await this.#repeat(entryIds, ({ execute }, left) =>
        execute("grantCollection", { collectionId, receiverId, entryIds: left }),
      );
  }

  unshare(collectionId: bigint, granteeId: bigint): Promise<void> {
    return this.#repeat([], ({ execute }) => execute("unshareAlbum", { collectionId, granteeId }));
  }

  delete(collectionId: bigint): Promise<void> {
    return this.#repeat([], ({ execute }) => execute("deleteCollection", { collectionId }));
  }

  async #repeat(
    entryIds: readonly bigint[],
    send: (requester: Requester, leftIds: bigint[]) => Promise<ExecuteResponse>,
  ): Promise<void> {
    for (let leftIds = [...entryIds]; ;) {
      const requestId = derivedRequestId(`${this.#requester.scope.requestId}:collection:${++this.#commandCount}`);
      const { leftCount = 0 } = (await send(this.#requester.with({ requestId }), leftIds)).outcome ?? {};
      if (leftCount === 0) return;
      leftIds = leftIds.slice(-leftCount);
    }
  }
}
