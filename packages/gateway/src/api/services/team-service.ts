import type { TeamAdminService, TeamService } from "@holdfast/proto/sharing/v1/teams";
import { executeInBatches } from "../batches.ts";
import type { Handlers } from "../call.ts";

/** Handles team folders for their members, and transfers of ownership. */
export const teamHandlers: Handlers<typeof TeamService> = {
  listTeamFolders: { requires: "readAll", handle: (_request, { query }) => query("listTeamFolders", {}) },
  setEditorLinks: { requires: "writeAll", handle: (request, { execute }) => execute("setEditorLinks", request) },
  offerTransfer: {
    requires: "person",
    handle: async (request, { execute }) => ({ name: (await execute("offerTransfer", request)).outcome?.name ?? "" }),
  },
  acceptTransfer: {
    requires: "person",
    handle: async (request, { execute }) => ({ name: (await execute("acceptTransfer", request)).outcome?.name ?? "" }),
  },
  endTransferOffer: { requires: "person", handle: (request, { execute }) => execute("endTransferOffer", request) },
  listTransferOffers: { requires: "person", handle: (_request, { query }) => query("listTransferOffers", {}) },
};

/**
 * Handles the administration of groups and team folders. Requests that grant access or delete something permanently
 * require a recently confirmed password.
 */
export const teamAdminHandlers: Handlers<typeof TeamAdminService> = {
  listGroups: {
    requires: "administrator",
    handle: ({ userId }, { query }) => query("listGroups", { memberId: userId }),
  },
  listGroupMembers: { requires: "administrator", handle: (request, { query }) => query("listGroupMembers", request) },
  createGroup: {
    requires: "administrator",
    handle: async (request, { execute }) => ({
      groupId: (await execute("createGroup", request)).outcome?.userId ?? 0n,
    }),
  },
  renameGroup: { requires: "administrator", handle: (request, { execute }) => execute("renameGroup", request) },
  changeGroupMembers: {
    requires: ({ addedIds }) => (addedIds.length > 0 ? "confirmedAdministrator" : "administrator"),
    handle: (request, { execute }) => execute("changeGroupMembers", request),
  },
  removeGroup: {
    requires: "confirmedAdministrator",
    handle: async (request, call) => void (await executeInBatches(call, "removeGroup", request)),
  },

  listAllTeamFolders: {
    requires: "administrator",
    handle: (_request, { query }) => query("listTeamFolders", { isAll: true }),
  },
  createTeamFolder: {
    requires: "administrator",
    async handle(request, { execute }) {
      const { userId: teamId = 0n, entryId = 0n } = (await execute("createTeamFolder", request)).outcome ?? {};
      return { teamId, entryId };
    },
  },
  changeTeamFolder: {
    requires: "administrator",
    handle: (request, { execute }) => execute("changeTeamFolder", request),
  },
  appointManager: {
    requires: "confirmedAdministrator",
    handle: (request, { execute }) => execute("appointManager", request),
  },
  removeTeamFolder: {
    requires: "confirmedAdministrator",
    handle: async (request, { execute }) => ({
      folderName: (await execute("removeTeamFolder", request)).outcome?.name ?? "",
    }),
  },

  getAccountShares: {
    requires: "administrator",
    handle: ({ userId }, { query }) => query("getAccountShares", { accountId: userId }),
  },
  endAccountShares: {
    requires: "confirmedAdministrator",
    handle: async ({ userId }, call) => ({
      endedCount: (await executeInBatches(call, "endAccountShares", { accountId: userId })).purgedCount,
    }),
  },
};
