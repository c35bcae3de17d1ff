import {
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  Navigate,
  Outlet,
  redirect,
  useParams,
} from "@tanstack/react-router";
import type { ReactNode } from "react";
import { loadSession, useSession } from "../features/auth/session.ts";
import { DrivePage } from "../features/files/drive-page.tsx";
import type { ChosenFilters } from "../features/files/model/filters.ts";
import { handledElsewhere, isHoldfastError, sharedWithMeId, type PagePath } from "@holdfast/base";
import { basePath } from "../lib/base-path.ts";
import { StartFailure } from "./start-failure.tsx";
import { isAdminPath, loadAdmin, Shell } from "./shell.tsx";

const root = createRootRoute({ component: () => <Outlet /> });

/** All pages that need a signed-in user. Others are sent to `/signin` and back. */
const inside = createRoute({
  getParentRoute: () => root,
  id: "inside",
  component: Shell,
  errorComponent: StartFailure,
  // `?preview=ID` shows that file over any list.
  validateSearch: (search: Record<string, unknown>): { readonly preview?: number } =>
    Number.isSafeInteger(search["preview"]) ? { preview: Number(search["preview"]) } : {},
  beforeLoad: async ({ location }) => {
    try {
      const { isAdmin } = await loadSession();
      // If the admin code cannot be loaded, its route reports that.
      if (isAdmin && isAdminPath(location.pathname)) (await loadAdmin().catch(handledElsewhere))?.prefetchCluster();
    } catch (thrown) {
      if (!isHoldfastError(thrown, "unauthenticated")) throw thrown;
      throw redirect({ to: "/signin", search: location.href === "/" ? {} : { next: location.href } });
    }
  },
});

const home = createRoute({ getParentRoute: () => inside, path: "/", component: HomeView });
const folder = createRoute({
  getParentRoute: () => inside,
  path: "/f/$folderId",
  component: FolderView,
});
const recent = createRoute({
  getParentRoute: () => inside,
  path: "/recent",
  component: lazyRouteComponent(() => import("../features/files/recent-page.tsx"), "RecentPage"),
});
const starred = createRoute({
  getParentRoute: () => inside,
  path: "/starred",
  component: lazyRouteComponent(() => import("../features/files/starred-page.tsx"), "StarredPage"),
});
const loadShared = () => import("../features/sharing/shared-pages.tsx");
const sharedWithMe = createRoute({
  getParentRoute: () => inside,
  path: "/shared",
  component: lazyRouteComponent(loadShared, "SharedWithMePage"),
});
const sharedByMe = createRoute({
  getParentRoute: () => inside,
  path: "/shared-by-me",
  component: lazyRouteComponent(loadShared, "SharedByMePage"),
});
const TrashPage = lazyRouteComponent(() => import("../features/files/trash-page.tsx"), "TrashPage");
const trash = createRoute({ getParentRoute: () => inside, path: "/trash", component: TrashPage });
const inTrash = createRoute({ getParentRoute: () => inside, path: "/trash/$folderId", component: TrashPage });
const teamTrash = createRoute({
  getParentRoute: () => inside,
  path: "/trash/team/$teamFolderId",
  component: TrashPage,
});
const storage = createRoute({
  getParentRoute: () => inside,
  path: "/storage",
  component: lazyRouteComponent(() => import("../features/storage/storage-page.tsx"), "StoragePage"),
});
const found = createRoute({
  getParentRoute: () => inside,
  path: "/search",
  // The router reads `?q=2026` as a number.
  validateSearch: ({ q }: Record<string, unknown>): ChosenFilters & { readonly q: string; readonly sort?: "size" } => ({
    q: typeof q === "string" || typeof q === "number" ? String(q) : "",
  }),
  component: lazyRouteComponent(() => import("../features/search/search-page.tsx"), "SearchPage"),
});
const profile = createRoute({
  getParentRoute: () => inside,
  path: "/profile",
  component: lazyRouteComponent(() => import("../features/security/profile-page.tsx"), "ProfilePage"),
});
const notFound = createRoute({
  getParentRoute: () => inside,
  path: "/$",
  component: lazyRouteComponent(() => import("./not-found-page.tsx"), "NotFoundPage"),
});
const security = createRoute({
  getParentRoute: () => inside,
  path: "/security",
  component: lazyRouteComponent(() => import("../features/security/security-page.tsx"), "SecurityPage"),
});
const connect = createRoute({
  getParentRoute: () => inside,
  path: "/connect",
  component: lazyRouteComponent(() => import("../features/devices/connect-page.tsx"), "ConnectPage"),
});
const admin = createRoute({
  getParentRoute: () => inside,
  path: "/admin",
  // The range of time that charts show.
  validateSearch: ({ range }: Record<string, unknown>): { readonly range?: string | undefined } =>
    typeof range === "string" ? { range } : {},
  component: lazyRouteComponent(loadAdmin, "AdminLayout"),
});
const overview = createRoute({
  getParentRoute: () => admin,
  path: "/",
  component: lazyRouteComponent(() => import("../features/admin/overview/overview-page.tsx"), "OverviewPage"),
});
const machines = createRoute({
  getParentRoute: () => admin,
  path: "/machines",
  component: lazyRouteComponent(() => import("../features/admin/overview/machines-section.tsx"), "MachinesPage"),
});
const machine = createRoute({
  getParentRoute: () => admin,
  path: "/machines/$name",
  component: lazyRouteComponent(() => import("../features/admin/machine/machine-page.tsx"), "MachinePage"),
});
const node = createRoute({
  getParentRoute: () => admin,
  path: "/nodes/$name",
  component: lazyRouteComponent(() => import("../features/admin/machine/node-page.tsx"), "NodePage"),
});
const data = createRoute({
  getParentRoute: () => admin,
  path: "/data",
  component: lazyRouteComponent(() => import("../features/admin/data/data-page.tsx"), "DataPage"),
});
const masters = createRoute({
  getParentRoute: () => admin,
  path: "/masters",
  component: lazyRouteComponent(() => import("../features/admin/masters/masters-page.tsx"), "MastersPage"),
});
const settings = createRoute({
  getParentRoute: () => admin,
  path: "/settings",
  component: lazyRouteComponent(() => import("../features/admin/settings/settings-page.tsx"), "SettingsPage"),
});
const addMachine = createRoute({
  getParentRoute: () => admin,
  path: "/add",
  component: lazyRouteComponent(() => import("../features/admin/add/add-machine-page.tsx"), "AddMachinePage"),
});
const people = createRoute({
  getParentRoute: () => admin,
  path: "/people",
  component: lazyRouteComponent(() => import("../features/admin/people/people-page.tsx"), "PeoplePage"),
});
const groups = createRoute({
  getParentRoute: () => admin,
  path: "/groups",
  component: lazyRouteComponent(() => import("../features/admin/teams/groups-page.tsx"), "GroupsPage"),
});
const teams = createRoute({
  getParentRoute: () => admin,
  path: "/teams",
  component: lazyRouteComponent(() => import("../features/admin/teams/team-folders-page.tsx"), "TeamFoldersPage"),
});
const links = createRoute({
  getParentRoute: () => admin,
  path: "/links",
  component: lazyRouteComponent(() => import("../features/admin/links/links-page.tsx"), "LinksPage"),
});
const timeline = createRoute({
  getParentRoute: () => admin,
  path: "/timeline",
  // `useTimelineSearch` checks the values.
  validateSearch: (search: Record<string, unknown>): TimelineSearch => search,
  component: lazyRouteComponent(() => import("../features/admin/timeline/timeline-page.tsx"), "TimelinePage"),
});

/** The filters of the events, and the chosen moment in ms since 1970. */
interface TimelineSearch extends Partial<Readonly<Record<"q" | "kind" | "machine" | "node", string | undefined>>> {
  readonly at?: number | undefined;
}

const adminPages = admin.addChildren([
  overview,
  machines,
  machine,
  node,
  data,
  masters,
  timeline,
  settings,
  addMachine,
  people,
  groups,
  teams,
  links,
]);

interface SignInSearch {
  readonly next?: string;
  readonly ended?: boolean;
  /** See `refusalOf`. */
  readonly refused?: string;
}

const signIn = createRoute({
  getParentRoute: () => root,
  path: "/signin",
  // The page checks the values.
  validateSearch: (search: Record<string, unknown>): SignInSearch => search,
  component: lazyRouteComponent(() => import("../features/auth/sign-in-page.tsx"), "SignInPage"),
});

const setUp = createRoute({
  getParentRoute: () => root,
  path: "/setup",
  component: lazyRouteComponent(() => import("../features/auth/set-up-page.tsx"), "SetUpPage"),
});

const AccountLinkPage = lazyRouteComponent(() => import("../features/auth/account-link-page.tsx"), "AccountLinkPage");
const invite = createRoute({ getParentRoute: () => root, path: "/invite", component: AccountLinkPage });
const forgotten = createRoute({
  getParentRoute: () => root,
  path: "/forgotten",
  component: lazyRouteComponent(() => import("../features/auth/forgotten-page.tsx"), "ForgottenPage"),
});
const reset = createRoute({ getParentRoute: () => root, path: "/reset", component: AccountLinkPage });

const approve = createRoute({
  getParentRoute: () => root,
  path: "/approve/$request",
  component: lazyRouteComponent(() => import("../features/devices/approve-page.tsx"), "ApprovePage"),
});

/** URLs contain ids, so that links survive a rename. */
export const router = createRouter({
  routeTree: root.addChildren([
    inside.addChildren([
      home,
      folder,
      recent,
      starred,
      sharedWithMe,
      sharedByMe,
      trash,
      inTrash,
      teamTrash,
      storage,
      found,
      profile,
      notFound,
      security,
      connect,
      adminPages,
    ]),
    signIn,
    setUp,
    invite,
    reset,
    forgotten,
    approve,
  ]),
  basepath: basePath,
  defaultPreload: false,
  scrollRestoration: false,
});

/** Gateways answer with 404 at addresses that `PagePath` lacks. The compiler names them here. */
type UnlistedPath = Exclude<keyof typeof router.routesByPath, PagePath | `${PagePath}/` | "" | "/$">;
true satisfies [UnlistedPath] extends [never] ? true : UnlistedPath;

declare module "@tanstack/react-router" {
  interface Register {
    router: typeof router;
  }
}

function HomeView(): ReactNode {
  const rootId = useSession((state) => state.signedIn?.rootId);
  return rootId === undefined ? null : <DrivePage folderId={rootId} rootId={rootId} />;
}

function FolderView(): ReactNode {
  const { folderId } = useParams({ from: "/inside/f/$folderId" });
  const rootId = useSession((state) => state.signedIn?.rootId);
  if (folderId === String(sharedWithMeId)) return <Navigate to="/shared" search replace />;
  return rootId === undefined ? null : (
    <DrivePage folderId={/^\d+$/.test(folderId) ? Number(folderId) : 0} rootId={rootId} />
  );
}
