/**
 * The entry point for the public link page. The page uses the same folder routes as the web app, so that the file list
 * can be reused.
 */
import "../ui/base.css";
import "../ui/tokens.css";
import "./fallback-font.css";
import "@fontsource-variable/inter/wght.css";
import { must } from "@holdfast/base";
import { createRootRoute, createRoute, createRouter, RouterProvider } from "@tanstack/react-router";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { LinkPage } from "../features/link/link-page.tsx";
import { PageFailure } from "../features/link/steps.tsx";
import { followLink } from "../features/link/visit.ts";
import { basePath } from "../lib/base-path.ts";
import { tolerateBrowserTranslation } from "../lib/browser-translation.ts";
import { limitHistoryCalls } from "./history-limit.ts";

limitHistoryCalls();

const root = createRootRoute({
  component: LinkPage,
  errorComponent: PageFailure,
  // `?preview=ID` opens a preview of that file on top of the list.
  validateSearch: ({ preview }: Record<string, unknown>) => ({
    preview: Number.isSafeInteger(preview) ? preview : undefined,
  }),
});
const routes = ["/", "/f/$folderId"].map((path) => createRoute({ getParentRoute: () => root, path }));
const router = createRouter({ routeTree: root.addChildren(routes), basepath: basePath, scrollRestoration: false });

tolerateBrowserTranslation();
followLink(router.history);

// Make the icon's URL absolute. Otherwise the browser would resolve it again after every navigation.
for (const link of document.querySelectorAll<HTMLLinkElement>("link[rel=icon]")) link.setAttribute("href", link.href);

createRoot(must(document.getElementById("root"), "the page has a root element")).render(
  <StrictMode>
    <RouterProvider router={router} />
  </StrictMode>,
);
