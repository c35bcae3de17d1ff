import { useNavigate } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Button } from "../ui/button.tsx";
import { EmptyNote } from "../ui/empty-note.tsx";
import { Sheet, SheetTitle } from "../ui/sheet.tsx";
import styles from "./not-found-page.module.css";

/** The page for any URL that matches no route. */
export function NotFoundPage(): ReactNode {
  const navigate = useNavigate();
  return (
    <Sheet title="Page not found · Holdfast" lead={<SheetTitle>Page not found</SheetTitle>}>
      <div className={styles["page"]}>
        <EmptyNote title="There is nothing at this address" text="The link may be mistyped, or cut off at its end.">
          <Button look="primary" onClick={() => void navigate({ to: "/" })}>
            Go to My files
          </Button>
        </EmptyNote>
      </div>
    </Sheet>
  );
}
