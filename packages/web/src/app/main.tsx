import "../ui/base.css";
import "../ui/tokens.css";
import "./fallback-font.css";
import "@fontsource-variable/inter/wght.css";
import { handledElsewhere, must } from "@holdfast/base";
import { RouterProvider } from "@tanstack/react-router";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import {
  endRememberedSession,
  forgetSession,
  isGuest,
  isSignOutPending,
  isStoredPage,
  loadSession,
} from "../features/auth/session.ts";
import { clearClipboard } from "../features/files/clipboard.ts";
import { resetDrive } from "../features/files/drive-store.ts";
import { gatewayUrl } from "../lib/base-path.ts";
import { tolerateBrowserTranslation } from "../lib/browser-translation.ts";
import { onPasswordNeeded, onSignedOut } from "../lib/rpc.ts";
import { router } from "./router.tsx";
import { isAdminPath, loadAdmin } from "./shell.tsx";

onSignedOut(() => {
  const to = isGuest() ? "/guest" : "/signin";
  forgetSession();
  void endRememberedSession();
  resetDrive();
  clearClipboard();
  const { pathname, href } = router.state.location;
  if (["/signin", "/guest", "/setup"].includes(pathname)) return;
  router
    .navigate({ to, search: { next: href, ended: true }, replace: true })
    .catch(() => location.assign(gatewayUrl("signin")));
});

tolerateBrowserTranslation();

onPasswordNeeded(async () => (await import("../ui/password-question.ts")).askForPassword());

// Make these URLs absolute. Otherwise the browser would resolve them again after every navigation.
for (const link of document.querySelectorAll<HTMLLinkElement>("link[rel$=icon], link[rel=manifest]"))
  link.setAttribute("href", link.href);

if (isAdminPath(router.state.location.pathname) && !isStoredPage() && !isSignOutPending()) {
  // Send the first requests before React starts, so that the server can work in the meantime. If a request fails, the
  // route that needs its result shows the error.
  loadSession().catch(handledElsewhere);
  void loadAdmin()
    .then(({ takeEarlyAnswer }) => takeEarlyAnswer())
    .then(render, render);
} else render();

function render(): void {
  createRoot(must(document.getElementById("root"), "the page has a root element")).render(
    <StrictMode>
      <RouterProvider router={router} />
    </StrictMode>,
  );
}
