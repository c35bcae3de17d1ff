/**
 * Wraps the hooks of TanStack Query so that they use one shared client. The web app has no `QueryClientProvider`,
 * because a provider at the root would force the browser to download the library before it can show anything.
 */
import * as library from "@tanstack/react-query";
import { useEffect, useRef } from "react";
import { explainFailure, failureText, type Failure } from "./failure.ts";

// By default, the library notifies components from a timer, so a button would stay enabled briefly after a click.
library.notifyManager.setScheduler(queueMicrotask);

export const queryClient = new library.QueryClient({
  defaultOptions: {
    // `gcTime`: a result is discarded when no component shows it, so the next account to sign in cannot see it.
    // `networkMode`: a server on the user's own computer is reachable even when the browser reports being offline.
    queries: { gcTime: 0, networkMode: "always", retry: false, refetchOnWindowFocus: false },
    mutations: { gcTime: 0, networkMode: "always" },
  },
});
queryClient.mount();

/** Loads data while a component is mounted. The query key cannot contain a `bigint`. */
export function useQuery<Data>(options: library.UseQueryOptions<Data>): library.UseQueryResult<Data> {
  return library.useQuery(options, queryClient);
}

/** Like `useQuery`, for results that come in pages. */
export function useInfiniteQuery<Page, Cursor>(
  options: library.UseInfiniteQueryOptions<Page, Error, library.InfiniteData<Page>, library.QueryKey, Cursor>,
): library.UseInfiniteQueryResult<library.InfiniteData<Page>> {
  return library.useInfiniteQuery(options, queryClient);
}

/** Sends a change, and reports whether it is pending or has failed. */
export function useMutation<Data, Input = void>(
  options: library.UseMutationOptions<Data, Error, Input>,
): library.UseMutationResult<Data, Error, Input> {
  return library.useMutation(options, queryClient);
}

/**
 * Reloads a query after `value` changes. If a request is already in progress, its response may not include the change,
 * so the query is reloaded after that request has finished.
 */
export function useRefetchOnChange(
  { isFetching, refetch }: { readonly isFetching: boolean; readonly refetch: () => Promise<unknown> },
  value: unknown,
): void {
  const seen = useRef(value);
  useEffect(() => {
    if (isFetching || seen.current === value) return;
    seen.current = value;
    void refetch();
  }, [isFetching, refetch, value]);
}

/** Converts the error of a query or a mutation to a message for the user. */
export function failureOf(error: Error | null): Failure | undefined {
  return error === null ? undefined : explainFailure(error);
}

/** Like `failureOf`, but joins the title and the advice. Returns an empty string if there is no error. */
export function problemOf(error: Error | null): string {
  return error === null ? "" : failureText(explainFailure(error));
}
