import { create } from "zustand";
import { serverOrder, type EntryOrder } from "./model/entry-order.ts";

/** The id of a folder, or the name of a listing. */
type ViewKey = number | string;

interface View {
  readonly layout: "list" | "grid";
  readonly order: EntryOrder;
}

const key = "holdfast.views";
const rememberedMax = 300;
const plainView: View = { layout: "list", order: serverOrder };

/** Newest last; stored in the browser. */
const useViews = create<{ readonly views: ReadonlyMap<ViewKey, View> }>(() => ({ views: storedViews() }));

/** By default a list sorted by name. */
export function useView(viewKey: ViewKey): View {
  return useViews((state) => state.views.get(viewKey) ?? plainView);
}

export function changeView(viewKey: ViewKey, change: Partial<View>): void {
  const views = new Map(useViews.getState().views);
  const before = views.get(viewKey) ?? plainView;
  views.delete(viewKey);
  views.set(viewKey, { ...before, ...change });
  useViews.setState({ views });
  try {
    localStorage.setItem(key, JSON.stringify([...views].slice(-rememberedMax)));
  } catch {
    // The browser may forbid storage; the setting is then lost on reload.
  }
}

function storedViews(): ReadonlyMap<ViewKey, View> {
  try {
    const parsed: unknown = JSON.parse(localStorage.getItem(key) ?? "[]");
    return new Map(Array.isArray(parsed) ? parsed.filter(isStoredView) : []);
  } catch {
    return new Map();
  }
}

function isStoredView(pair: unknown): pair is [ViewKey, View] {
  if (!Array.isArray(pair) || !["number", "string"].includes(typeof pair[0])) return false;
  const view = pair[1] as Partial<View> | null;
  return (
    (view?.layout === "list" || view?.layout === "grid") &&
    ["name", "modified", "size", "kind"].includes(view.order?.by ?? "")
  );
}
