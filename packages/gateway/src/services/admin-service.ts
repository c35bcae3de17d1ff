import { create } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import {
  ChangeFleetResponseSchema,
  CreateJoinTokenResponseSchema,
  CreateUserResponseSchema,
  GetStatusResponseSchema,
  ListEventsResponseSchema,
  ListLocalNodesResponseSchema,
  StartLocalNodeResponseSchema,
  WatchStatusResponseSchema,
  type AdminService,
} from "@holdfast/proto/drive/v1/drive";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import { HoldfastError, safeInteger } from "@holdfast/base";
import type { Gateway } from "../build-gateway.ts";
import { createPeopleMethods } from "./people-methods.ts";
import { callerOf, scopeOf } from "./request-facts.ts";

/** Handlers of `AdminService`. */
export function createAdminService(gateway: Gateway): ServiceImpl<typeof AdminService> {
  const { admin } = gateway;
  return {
    async getStatus(_request, context) {
      const caller = callerOf(context);
      return create(GetStatusResponseSchema, { status: await admin.getStatus(caller, scopeOf(context)) });
    },

    async *watchStatus(_request, context) {
      for await (const status of admin.watchStatus(callerOf(context), scopeOf(context)))
        yield create(WatchStatusResponseSchema, { status });
    },

    async listEvents({ beforeIndex, limit, isClusterOnly, afterIndex }, context) {
      const caller = callerOf(context);
      const events = await admin.listEvents(
        caller,
        { beforeIndex, limit, isClusterOnly, afterIndex },
        scopeOf(context),
      );
      return create(ListEventsResponseSchema, { events: [...events] });
    },

    async createUser({ email, password, isAdmin, phone, channels, isForced }, context) {
      const caller = callerOf(context);
      const userId = await admin.createUser(
        caller,
        { email, password, isAdmin, phone, channels, isForced },
        scopeOf(context),
      );
      return create(CreateUserResponseSchema, { userId });
    },

    async listOutbox({ withTexts }, context) {
      const messages = await admin.listOutbox(callerOf(context), scopeOf(context));
      const hidden = { subject: "", text: "" };
      return { messages: messages.map((message) => (withTexts ? message : { ...message, ...hidden })) };
    },

    async sendTestMessage({ address }, context) {
      return { isKept: (await admin.sendTestMessage(callerOf(context), address)) === "kept" };
    },

    ...createPeopleMethods(gateway),
    ...createFleetMethods(gateway),
  };
}

/** Methods for managing nodes. */
function createFleetMethods(
  gateway: Gateway,
): Pick<
  ServiceImpl<typeof AdminService>,
  "changeFleet" | "createJoinToken" | "listLocalNodes" | "startLocalNode" | "stopLocalNode"
> {
  const { fleet, localNodes } = gateway;
  return {
    async changeFleet({ requestId, command = create(FleetCommandSchema) }, context) {
      const caller = callerOf(context);
      return create(ChangeFleetResponseSchema, await fleet.change(caller, command, scopeOf(context, requestId)));
    },

    async createJoinToken({ lifetimeMs, label, replacesNodeId, givesKeys }, context) {
      const caller = callerOf(context);
      const issued = await fleet.createJoinToken(
        caller,
        { lifetimeMs: safeInteger(lifetimeMs), label, replacesNodeId, givesKeys },
        scopeOf(context),
      );
      return create(CreateJoinTokenResponseSchema, { ...issued, expiresAtMs: BigInt(issued.expiresAtMs) });
    },

    async listLocalNodes(_request, context) {
      const nodes = await localNodes.list(callerOf(context), scopeOf(context));
      return create(ListLocalNodesResponseSchema, { isAvailable: nodes !== undefined, nodes: [...(nodes ?? [])] });
    },

    async startLocalNode({ name, replacesNodeId }, context) {
      const caller = callerOf(context);
      if (replacesNodeId === 0) {
        const started = await localNodes.start(caller, { name, joinSecret: "" }, scopeOf(context));
        return create(StartLocalNodeResponseSchema, { name: started });
      }
      if (name !== "")
        throw new HoldfastError("invalidArgument", "Only a new node takes another one's place. Nothing was changed.");
      const replacement = await gateway.startReplacement({ caller, replacesNodeId }, scopeOf(context));
      return create(StartLocalNodeResponseSchema, replacement);
    },

    async stopLocalNode({ name }, context) {
      await localNodes.stop(callerOf(context), name, scopeOf(context));
      return {};
    },
  };
}
