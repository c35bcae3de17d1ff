import { must, parseSearch, searchForm } from "@holdfast/base";
import type { FoundEntry } from "@holdfast/proto/master/v1/entries";
import { Link, useNavigate } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatFolderPath } from "../../lib/format.ts";
import { useQuery } from "../../lib/query.ts";
import { drive } from "../../lib/rpc.ts";
import { delay, nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { entryFromWire } from "../files/model/entry.ts";
import { conditionsOf, type ChosenFilters } from "../files/model/filters.ts";
import styles from "./search-page.module.css";

const nearNamesMax = 5;
/** A search that allows typos is expensive for the leader, so it waits for a pause in the typing. */
const pauseMs = 150;

interface NoResultsProps {
  readonly text: string;
  readonly chosen: ChosenFilters;
  readonly onClearFilters: () => void;
}

/** Says that a search found nothing, and offers the names that differ from it by a typo. */
export function NoResults({ text, chosen, onClearFilters }: NoResultsProps): ReactNode {
  const navigate = useNavigate();
  const filter = conditionsOf(chosen, nowMs());
  const near = useQuery({
    queryKey: ["near names", text, chosen],
    queryFn: async ({ signal }) => {
      if (text === "") return [];
      await delay(pauseMs, signal);
      return (await drive.search({ text, filter, allowsTypos: true, limit: nearNamesMax }, { signal })).entries;
    },
  });
  if (near.isPending) return null;
  // Similar names are only a suggestion, so a failure to load them is not reported.
  const found = near.data ?? [];
  const advice =
    filter === undefined
      ? "Try fewer words. Inside files, only whole words match, unless they end in *."
      : "Try it with fewer filters.";
  const list = found.length > 0 && (
    <ul className={styles["near"]} aria-label="Similar names" data-similar-names>
      {found.map((one) => (
        <NearName key={one.entry?.entryId} found={one} text={text} />
      ))}
    </ul>
  );
  return (
    <EmptyNote
      title={filter === undefined ? `Nothing found for “${text}”` : "Nothing matches"}
      text={list === false ? `${advice} What is in the trash is not searched.` : "These names are similar:"}
      list={list}
    >
      {filter !== undefined && <Button onClick={onClearFilters}>Search without filters</Button>}
      <Button onClick={() => void navigate({ to: "/trash" })}>Look in the trash</Button>
    </EmptyNote>
  );
}

function NearName({ found, text }: { readonly found: FoundEntry; readonly text: string }): ReactNode {
  const entry = entryFromWire(must(found.entry, "a match has its entry"));
  const content = (
    <>
      <SmallThumbnail entry={entry} className={styles["picture"]} />
      <span className={styles["name"]}>{marked(entry.name, text)}</span>
      <small>{formatFolderPath(found.folderPath)}</small>
    </>
  );
  return (
    <li>
      {entry.kind === "folder" ? (
        <Link to="/f/$folderId" params={{ folderId: String(entry.id) }}>
          {content}
        </Link>
      ) : (
        <Link to="." search={(before) => ({ ...before, preview: entry.id })}>
          {content}
        </Link>
      )}
    </li>
  );
}

const wordPattern = /([\p{L}\p{M}\p{N}]+)/gu;

/** Highlights the words of a name that are similar to a typed word. */
function marked(name: string, text: string): ReactNode {
  const queries = (text.match(wordPattern) ?? []).map((word) => parseSearch(word, { allowsTypos: true }));
  return name.split(wordPattern).map((part, position) => {
    const form = searchForm(part);
    const isNear = queries.some((query) => query.words.every((word) => form.includes(word)) && query.fits(form));
    return isNear ? <mark key={position}>{part}</mark> : part;
  });
}
