import { create } from "zustand";
import { tryStorage } from "../lib/browser-storage.ts";

/** A colour theme. The "system" theme follows the operating system's setting. */
export type Theme = "system" | "light" | "dark";

const key = "holdfast.theme";

/** The current theme. `public/theme.js` applies the stored theme before the first paint. */
export const useTheme = create<{ readonly theme: Theme }>(() => ({ theme: storedTheme() }));

/** Applies a theme and stores it in the browser. */
export function setTheme(theme: Theme): void {
  if (theme === "system") delete document.documentElement.dataset["theme"];
  else document.documentElement.dataset["theme"] = theme;
  tryStorage(() => (theme === "system" ? localStorage.removeItem(key) : localStorage.setItem(key, theme)));
  useTheme.setState({ theme });
}

function storedTheme(): Theme {
  const chosen = document.documentElement.dataset["theme"];
  return chosen === "light" || chosen === "dark" ? chosen : "system";
}
