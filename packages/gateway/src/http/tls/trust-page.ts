import { linkTo, type PublicAddress } from "../public-address.ts";
import type { PublicDocument } from "../public-documents.ts";

const stepsByDevice = {
  Windows: [
    "Open the file, and choose <b>Install Certificate</b>.",
    "Place the certificate in the <b>Trusted Root Certification Authorities</b> store.",
  ],
  Mac: [
    "Open the file to add it to <b>Keychain Access</b>.",
    "Open the certificate in Keychain Access, and choose <b>Always Trust</b> under <b>Trust</b>.",
  ],
  "iPhone and iPad": [
    "Download the file with Safari. In <b>Settings</b>, choose <b>Profile Downloaded</b>, then <b>Install</b>.",
    "Turn on the certificate under <b>General › About › Certificate Trust Settings</b>.",
  ],
  Android: ["In <b>Settings</b>, search for <b>CA certificate</b>.", "Confirm, and choose the file."],
  Linux: [
    "Chrome: add the file to the trusted certificates at <code>chrome://certificate-manager</code>.",
    "Firefox: search the settings for <b>Certificates</b>, and import the file under <b>Authorities</b>.",
    "Other apps on Debian and Ubuntu: copy the file to <code>/usr/local/share/ca-certificates/</code>, and run <code>sudo update-ca-certificates</code>.",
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
  <h1>Trust ${hostname} on this device</h1>
  <p>Install this certificate once on each device. Your browser then stops showing security warnings, and you can use
  passkeys. The certificate is valid only for this server's address.</p>
  <h2>1. Download the certificate</h2>
  <p><a href="holdfast.crt">Download holdfast.crt</a></p>
  <h2>2. Verify the certificate</h2>
  <p>Ask your administrator for the fingerprint that Holdfast prints when it starts. Open the file, and check that the
  SHA-256 fingerprint in its details is the same. You can also show the fingerprint in a terminal:</p>
  <p><code>openssl x509 -in holdfast.crt -noout -fingerprint -sha256</code></p>
  <h2>3. Install the certificate</h2>
  ${devices.join("")}
  <h2>4. Restart your browser</h2>
  <p><a href="${linkTo(address)}/">Open Holdfast</a></p>
</main>
</html>`;
}
