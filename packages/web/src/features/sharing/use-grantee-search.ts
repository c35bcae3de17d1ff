import { useQuery } from "../../lib/query.ts";
import { shares } from "../../lib/share-client.ts";
import { useThrottled } from "../../ui/hooks/use-throttled.ts";

const typingMs = 80;

/**
 * Searches for people and groups while the user types. Requests are throttled, so `searchedText` can lag behind
 * `typed`. The previous results are returned as placeholder data until the new results arrive. Errors are not
 * returned, because the results are only suggestions and the user can still type a full address.
 */
export function useGranteeSearch(typed: string) {
  const text = useThrottled(typed, typingMs);
  const { data, isPlaceholderData } = useQuery({
    queryKey: ["grantees", text],
    queryFn: async ({ signal }) => (text === "" ? [] : (await shares.findGrantees({ text }, { signal })).grantees),
    placeholderData: (previous) => previous,
  });
  return { data, isPlaceholderData, searchedText: text };
}
