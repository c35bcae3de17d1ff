/** The routes of the web app, in the syntax of its router: `$name` matches any one segment. */
export const pagePaths = [
  "/",
  "/f/$folderId",
  "/history/$folderId",
  "/open/$entryId",
  "/photos",
  "/recent",
  "/starred",
  "/offline",
  "/teams",
  "/shared",
  "/shared-by-me",
  "/trash",
  "/trash/$folderId",
  "/trash/team/$teamFolderId",
  "/storage",
  "/search",
  "/profile",
  "/security",
  "/connect",
  "/approve/$request",
  "/signin",
  "/two-factor",
  "/guest",
  "/setup",
  "/invite",
  "/reset",
  "/forgotten",
  "/admin",
  "/admin/machines",
  "/admin/machines/$name",
  "/admin/nodes/$name",
  "/admin/add",
  "/admin/timeline",
  "/admin/storage",
  "/admin/backup",
  "/admin/backup/$name",
  "/admin/people",
  "/admin/sharing",
  "/admin/settings",
  // The web app redirects these former addresses.
  "/admin/data",
  "/admin/masters",
  "/admin/encryption",
  "/admin/offsite",
  "/admin/offsite/$name",
  "/admin/guests",
  "/admin/groups",
  "/admin/teams",
  "/admin/links",
  "/admin/webhooks",
] as const;

export type PagePath = (typeof pagePaths)[number];

/** Whether the web app has a route for a path. Like the router, this ignores case and a trailing slash. */
export function isPagePath(path: string): boolean {
  const segments = segmentsOf(path.toLowerCase());
  return pagePaths.some((known) => {
    const pattern = segmentsOf(known);
    return (
      pattern.length === segments.length &&
      pattern.every((segment, position) => segment.startsWith("$") || segment === segments[position])
    );
  });
}

function segmentsOf(path: string): readonly string[] {
  return path.split("/").filter((segment) => segment !== "");
}
