// Runs before the first paint, as its own file so that a strict content security policy needs no exception for it.
(function () {
  var root = document.documentElement;
  var colours = document.querySelectorAll("meta[name=theme-color]");
  // The browser's bars, and a phone's status bar, follow the chosen theme instead of the system's.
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
    void error; // Storage may be forbidden: the system's theme is used then.
  }
  // The Admin pages' files load beside the main script instead of after it. The build lists them.
  var script = document.currentScript;
  if (!script.dataset.adminFiles || !/\/admin(\/|$)/.test(location.pathname)) return;
  // Meanwhile the leader answers. `takeEarlyAnswer` in src/features/admin/frame/cluster-store.ts reads the response.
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
