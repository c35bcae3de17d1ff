// This script runs before the first paint. It is a separate file, because the content security policy blocks inline scripts.
(function () {
  var root = document.documentElement;
  var colours = document.querySelectorAll("meta[name=theme-color]");
  // Make the browser's toolbars and a phone's status bar follow the chosen theme instead of the system theme.
  new MutationObserver(function () {
    colours.forEach(function (colour) {
      var own = colour.dataset.scheme;
      var chosen = root.dataset.theme;
      colour.media = chosen === undefined ? "(prefers-color-scheme: " + own + ")" : chosen === own ? "all" : "not all";
    });
  }).observe(root, { attributeFilter: ["data-theme"] });
  try {
    var theme = localStorage.getItem("holdfast.theme");
    if (theme === "light" || theme === "dark") root.dataset.theme = theme;
  } catch (error) {
    void error; // If the browser blocks storage, the system theme is used.
  }
  // On Admin pages, load their files in parallel with the main script. The build lists them in `data-admin-files`.
  var script = document.currentScript;
  if (!script.dataset.adminFiles || !/\/admin(\/|$)/.test(location.pathname)) return;
  // Request the overview now, so that it arrives while the scripts load. src/features/admin/frame/cluster-store.ts
  // reads the response.
  window.earlyOverview = fetch(new URL("holdfast.machines.v1.OverviewService/GetOverview", script.src), {
    method: "POST",
    headers: { "Content-Type": "application/proto", "X-Holdfast-Page": "1" },
    body: Uint8Array.of(0xe0, 0x12, 1), // with_status (field 300) = true
    signal: AbortSignal.timeout(15000),
  }).catch(function () {
    return undefined;
  });
  script.dataset.adminFiles.split(" ").forEach(function (name) {
    var kind = name.endsWith(".css") ? { rel: "preload", as: "style" } : { rel: "modulepreload" };
    var source = { href: new URL(name, script.src).href, crossOrigin: "" };
    document.head.append(Object.assign(document.createElement("link"), kind, source));
  });
})();
