import { createClient } from "@connectrpc/connect";
import { TeamService } from "@holdfast/proto/sharing/v1/teams";
import { useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { translated, transport } from "../../lib/rpc.ts";
import { useThrottled } from "../../ui/hooks/use-throttled.ts";
import { useDrive } from "../files/drive-store.ts";

export const teams = translated(createClient(TeamService, transport));

const reloadEveryMs = 1000;

/** The team folders of which the user is a member. */
export function useTeamFolders() {
  return useLive("team folders", async (signal) => (await teams.listTeamFolders({}, { signal })).teamFolders);
}

/** The pending ownership transfers that were offered to the user or by the user. */
export function useOffers() {
  return useLive("offers", async (signal) => (await teams.listTransferOffers({}, { signal })).offers);
}

/** Runs a query, and repeats it whenever shares have changed. */
function useLive<Data>(name: string, load: (signal: AbortSignal) => Promise<Data>) {
  const query = useQuery({ queryKey: [name], queryFn: ({ signal }) => load(signal) });
  const sharingCount = useDrive((state) => state.sharingCount);
  useRefetchOnChange(query, useThrottled(sharingCount, reloadEveryMs));
  return query;
}
