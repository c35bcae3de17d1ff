import type { HandlerContext, ServiceImpl } from "@connectrpc/connect";
import type { FsckService } from "@holdfast/proto/fsck/v1/fsck";
import type { Gateway } from "../build-gateway.ts";
import { onBehalfOf } from "../drive/actor.ts";
import { callerOf, scopeOf } from "./request-facts.ts";

/** Handlers of `FsckService` for administrators. They forward to the leading master. */
export function createFsckService({ fleet }: Gateway): ServiceImpl<typeof FsckService> {
  const leader = (context: HandlerContext) => fleet.fsck(callerOf(context));
  const actorOf = (context: HandlerContext) => onBehalfOf(callerOf(context), scopeOf(context)).actor;
  return {
    getFsckStatus: async (request, context) => leader(context).getFsckStatus(request, scopeOf(context)),
    listUnreadable: async (request, context) => leader(context).listUnreadable(request, scopeOf(context)),
    listOrphans: async (request, context) => leader(context).listOrphans(request, scopeOf(context)),
    giveUp: async (request, context) =>
      leader(context).giveUp({ ...request, actor: actorOf(context) }, scopeOf(context)),
    freeOrphans: async (request, context) =>
      leader(context).freeOrphans({ ...request, actor: actorOf(context) }, scopeOf(context)),
  };
}
