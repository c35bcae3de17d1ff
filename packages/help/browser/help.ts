// The search box of the documentation site. Everything else on the site works without JavaScript.
import { must } from "@holdfast/base";
import { createSearch, type Hit, type Section } from "../src/search.ts";

const form = must(document.querySelector("form"), "the layout has a search form");
const input = must(form.querySelector("input"), "the form has a field");
const results = must(form.querySelector<HTMLElement>(".results"), "the form has a panel for results");
const status = must(results.querySelector("p"), "the panel has a status line");
const list = must(results.querySelector("ol"), "the panel has a list");

/** The text of all pages is downloaded only when the reader first searches. */
let loadingSearch: Promise<ReturnType<typeof createSearch>> | undefined;

/** Resolves a path against this script's URL, because a reverse proxy may serve the site below any path. */
function urlOf(sitePath: string): string {
  return new URL(`./${sitePath}`, import.meta.url).href;
}

async function loadSearch(): Promise<ReturnType<typeof createSearch>> {
  const response = await fetch(urlOf("sections.json"));
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  return createSearch((await response.json()) as readonly Section[]);
}

function renderHit({ sitePath, anchor, pageTitle, heading, excerpt }: Hit): HTMLElement {
  const title = document.createElement("strong");
  title.textContent = heading === pageTitle ? pageTitle : `${pageTitle} › ${heading}`;
  const link = document.createElement("a");
  link.href = `${urlOf(sitePath)}#${anchor}`;
  link.append(title, excerpt);
  const item = document.createElement("li");
  item.append(link);
  return item;
}

async function showResults(): Promise<void> {
  results.hidden = input.value.trim() === "";
  try {
    const search = await (loadingSearch ??= loadSearch());
    const hits = search(input.value);
    list.replaceChildren(...hits.map(renderHit));
    status.textContent = hits.length === 0 ? "No page matches your search. Try other words." : "Best matches";
  } catch (error) {
    reportError(error);
    loadingSearch = undefined;
    status.textContent = "The search could not be loaded. Check your connection and type again.";
  }
}

/** Moves the focus through the search field and the results. */
function moveFocus(step: 1 | -1): void {
  const stops: readonly HTMLElement[] = [input, ...list.querySelectorAll("a")];
  stops[stops.findIndex((stop) => stop === document.activeElement) + step]?.focus();
}

input.addEventListener("focus", () => void showResults());
input.addEventListener("input", () => void showResults());
form.addEventListener("submit", (event) => {
  event.preventDefault();
  void showResults().then(() => list.querySelector("a")?.click());
});
form.addEventListener("keydown", (event) => {
  if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    moveFocus(event.key === "ArrowDown" ? 1 : -1);
  } else if (event.key === "Escape") {
    input.focus();
    results.hidden = true;
  }
});
// Close the panel on any click outside the search field. This includes clicks on results, because a link to the current
// page does not reload it.
document.addEventListener("click", ({ target }) => {
  if (target !== input) results.hidden = true;
});
