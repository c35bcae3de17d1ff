import { createClient } from "@connectrpc/connect";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { queryClient, useMutation, useQuery } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { translated, transport } from "../../lib/rpc.ts";

export const links = translated(createClient(LinkService, transport));

/** Returns a mutation that changes links with a new request id. It stays pending until the links have been reloaded. */
export function useLinkChange<Input = void>(change: (requestId: string, input: Input) => Promise<unknown>) {
  return useMutation({
    mutationFn: (input: Input) => change(randomHex(), input),
    onSettled: () => queryClient.invalidateQueries({ queryKey: ["links"] }),
  });
}

/** Loads the links of an entry, and the rules for new links. */
export function useLinks(entryId: number) {
  return useQuery({
    queryKey: ["links", entryId],
    queryFn: ({ signal }) => links.listLinks({ entryId: BigInt(entryId) }, { signal }),
  });
}
