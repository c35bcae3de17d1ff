import { useSearch } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatFolderPath } from "../../lib/format.ts";
import { drive } from "../../lib/rpc.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { useThrottled } from "../../ui/use-throttled.ts";
import { ListingSheet, useListing, type ListingPage } from "../files/listing.tsx";

/** Keys that follow each other faster than this cause one request. */
const typingMs = 60;
/** The first page is smaller, because it is loaded for every key. */
const laterPageRows = 200;
const startingText = "Holdfast has just started and is still reading names. More may appear in a moment.";

/** `/search`: files and folders whose names match what is in the search field. */
export function SearchPage(): ReactNode {
  const { q = "" }: { readonly q?: string } = useSearch({ strict: false });
  const typed = q.trim();
  const text = useThrottled(typed, typingMs);
  const found = useListing<bigint>({
    viewKey: "search",
    label: "Results",
    noun: "result",
    input: text,
    load: (cursor, signal) => search(text, cursor, signal),
    empty: <EmptyNote title="Search by name" text="Type any part of the name of a file or folder." />,
  });
  const isOutdated = found.isOutdated === true || text !== typed;
  const noMatch = (
    <EmptyNote title="No name matches" text="Try fewer letters or words. What is in the trash is not searched." />
  );
  const source = {
    ...found,
    isOutdated,
    summary: <span role="status">{found.isIncomplete ? startingText : found.summary}</span>,
    empty: typed === "" ? found.empty : !found.isIncomplete && !isOutdated && noMatch,
    onLeave: () => document.getElementById("search")?.focus(),
  };
  return <ListingSheet title="Search" source={source} listKey={typed} />;
}

async function search(text: string, cursor: bigint | undefined, signal: AbortSignal): Promise<ListingPage<bigint>> {
  if (text === "") return { rows: [] };
  const page = await drive.search(cursor === undefined ? { text } : { text, cursor, limit: laterPageRows }, { signal });
  return {
    rows: page.entries.map(({ entry, folderPath }) => ({ entry, note: formatFolderPath(folderPath) })),
    next: page.cursor === 0n ? undefined : page.cursor,
    isIncomplete: page.isIncomplete,
  };
}
