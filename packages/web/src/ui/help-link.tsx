import type { ReactNode } from "react";
import { appPath } from "../lib/base-path.ts";

function helpUrl(page: string): string {
  return `${appPath}help/${page}`;
}

/** Opens the start page of the documentation in a new tab. */
export function openDocumentation(): void {
  window.open(helpUrl(""), "_blank", "noreferrer");
}

/** A link to the documentation. `page` is its path below `docs/` without ".md", such as "how-to/share-files". */
export function HelpLink({ page, children }: { readonly page: string; readonly children: ReactNode }) {
  return (
    <a href={helpUrl(page)} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
