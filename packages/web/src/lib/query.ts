/**
 * TanStack Query, bound to the page's one client. There is no provider at the root, because it would put the library
 * into the first view.
 */
import * as library from "@tanstack/react-query";
import { useEffect, useRef } from "react";
import { explainFailure, failureText, type Failure } from "./failure.ts";

// By default, components are notified by a timer, so a button would stay enabled for a moment after it was clicked.
library.notifyManager.setScheduler(queueMicrotask);

export const queryClient = new library.QueryClient({
  defaultOptions: {
    // `gcTime`: an answer is dropped with the last component that shows it, so the next account finds none.
    // `networkMode`: a Drive on this machine also answers when the browser thinks that it is offline.
    queries: { gcTime: 0, networkMode: "always", retry: false, refetchOnWindowFocus: false },
    mutations: { gcTime: 0, networkMode: "always" },
  },
});
queryClient.mount();

/** Loads something while a component is shown. A key can't contain a `bigint`. */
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

/** Loads a query again after `value` has changed. A running request ends first, since it may have missed the change. */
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

/** Like `failureOf`, but joins the title and the advice. The text is empty if there is no error. */
export function problemOf(error: Error | null): string {
  return error === null ? "" : failureText(explainFailure(error));
}
