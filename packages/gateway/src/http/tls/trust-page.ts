import { linkTo, type PublicAddress } from "../public-address.ts";
import type { PublicDocument } from "../public-documents.ts";

const stepsByDevice = {
  Windows: [
    "Open the file, and choose <b>Install Certificate</b>.",
    "Place it in the store <b>Trusted Root Certification Authorities</b>.",
  ],
  Mac: [
    "Open the file; <b>Keychain Access</b> adds it.",
    "Open it there, and choose <b>Always Trust</b> under <b>Trust</b>.",
  ],
  "iPhone and iPad": [
    "Download it with Safari. In <b>Settings</b>, choose <b>Profile Downloaded</b>, then <b>Install</b>.",
    "Switch it on under <b>General › About › Certificate Trust Settings</b>.",
  ],
  Android: ["In <b>Settings</b>, search for <b>CA certificate</b>.", "Confirm, and choose the file."],
  Linux: [
    "Chrome: add it to the trusted certificates at <code>chrome://certificate-manager</code>.",
    "Firefox: search the settings for <b>Certificates</b>, and import it under <b>Authorities</b>.",
    "Other programs on Debian and Ubuntu: copy it to <code>/usr/local/share/ca-certificates/</code>, and run <code>sudo update-ca-certificates</code>.",
  ],
} as const;

const style = `
  :root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
  main { max-width: 36rem; margin: 3rem auto; padding: 0 1rem; }
  h1 { font-size: 1.6rem; line-height: 1.25; font-weight: 600; }
  h2 { font-size: 1.05rem; margin: 2rem 0 0.5rem; }
  h1, code { overflow-wrap: anywhere; }
  details { border-bottom: 1px solid #8885; }
  summary { padding: 0.6rem 0; cursor: pointer; }
  ol { margin-top: 0; }
  a { display: inline-block; padding: 0.55rem 1.1rem; border-radius: 8px; background: #1f5fd0; color: #fff; text-decoration: none; }`;

/**
 * Returns, by path, the certificate of the site authority and a page that explains how to trust it. The page is
 * self-contained, because it is also served over plain HTTP. Without an authority, the map is empty.
 */
export function trustDocuments(
  authority: string | undefined,
  address: PublicAddress | undefined,
): ReadonlyMap<string, PublicDocument> {
  if (authority === undefined || address === undefined) return new Map();
  return new Map([
    ["/trust", { type: "text/html; charset=utf-8", text: page(address) }],
    ["/holdfast.crt", { type: "application/x-x509-ca-cert", text: authority }],
  ]);
}

/**
 * Renders the page. It omits the fingerprint, because an attacker who can replace the certificate could replace that
 * too.
 */
function page(address: PublicAddress): string {
  const { hostname } = new URL(address.origin);
  const devices = Object.entries(stepsByDevice).map(
    ([device, steps]) =>
      `<details name="device"><summary>${device}</summary><ol><li>${steps.join("<li>")}</ol></details>`,
  );
  return `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Trust ${hostname} · Holdfast</title>
<style>${style}</style>
<main>
  <b>Holdfast</b>
  <h1>Let this device trust ${hostname}</h1>
  <p>Do this once on each device. The browser then stops warning, and passkeys work. The certificate is limited to this
  Drive's address.</p>
  <h2>1. Get the certificate</h2>
  <p><a href="holdfast.crt">Download holdfast.crt</a></p>
  <h2>2. Make sure that it is the right one</h2>
  <p>Ask your administrator for the fingerprint that Holdfast prints when it starts. Open the file, and find the same one under
  its details, as SHA-256. In a terminal:</p>
  <p><code>openssl x509 -in holdfast.crt -noout -fingerprint -sha256</code></p>
  <h2>3. Install it</h2>
  ${devices.join("")}
  <h2>4. Start the browser again</h2>
  <p><a href="${linkTo(address)}/">Open the Drive</a></p>
</main>
</html>`;
}
