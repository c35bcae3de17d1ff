/**
 * The path prefixes of the sync mount. The list includes paths that apps request only to detect features, because those
 * requests must receive a plain 404 instead of the web app's page.
 */
export const syncPrefixes: readonly string[] = [
  "/remote.php/",
  "/ocs/",
  "/status.php/",
  "/index.php/",
  "/public.php/",
  "/ocs-provider/",
  "/ocm-provider/",
  "/graph/",
  "/.well-known/openid-configuration/",
  "/.well-known/webfinger/",
  "/.well-known/caldav/",
  "/.well-known/carddav/",
];
