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
  var script = document.currentScript;
  // These features arrived in the oldest supported versions (packages/base/src/browsers.ts).
  if (!window.CompressionStream || ![].toSorted || !CSS.supports("color", "color-mix(in srgb, red, red)")) {
    // This event comes before the app's script runs, and the app does not start without its root element.
    document.addEventListener("readystatechange", function () {
      var notice = document.getElementById("old-browser");
      if (!notice) return;
      notice.style.cssText = "margin: 2em; font: 16px/1.5 sans-serif";
      notice.hidden = false;
      document.body.textContent = "";
      document.body.appendChild(notice);
    });
    return;
  }
  // Only a written script is certain to run before the app's modules. The document frame loads it too.
  if (!URL.parse) document.write('<script id="fallbacks" src="' + new URL("fallbacks.js", script.src) + '"></script>');
  // Load the typeface once the app's script has arrived, while the app waits for the server's first response.
  addEventListener("DOMContentLoaded", function () {
    document.fonts.load("1em Inter Variable").catch(Boolean);
  });
  // On Admin pages, load their files in parallel with the main script. The build lists them in `data-admin-files`.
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
