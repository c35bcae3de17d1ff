import type { ReactNode } from "react";

/** A link to the documentation. `page` is its path below `docs/` without ".md", such as "how-to/share-files". */
export function HelpLink({ page, children }: { readonly page: string; readonly children: ReactNode }) {
  return (
    <a href={`/help/${page}`} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
