import { phrase, type Phrase } from "@holdfast/base";
import { translatePhrase, type Language } from "@holdfast/i18n";
import { linkTo, type PublicAddress } from "../public-address.ts";
import type { PublicDocument } from "../public-documents.ts";

const stepsByDevice: Readonly<Record<string, readonly Phrase[]>> = {
  Windows: [
    phrase("Open the file, and choose “Install Certificate”."),
    phrase("Place the certificate in the store “Trusted Root Certification Authorities”."),
  ],
  Mac: [
    phrase("Open the file to add it to Keychain Access."),
    phrase("Open the certificate in Keychain Access, and choose “Always Trust” under “Trust”."),
  ],
  "iPhone, iPad": [
    phrase("Download the file with Safari. In Settings, choose “Profile Downloaded”, then “Install”."),
    phrase("Turn on the certificate under General › About › Certificate Trust Settings."),
  ],
  Android: [phrase("In Settings, search for “CA certificate”."), phrase("Confirm the warning, and choose the file.")],
  Linux: [
    phrase("Chrome: add the file to the trusted certificates at {url}.", { url: code("chrome://certificate-manager") }),
    phrase("Firefox: search the settings for “Certificates”, and import the file under “Authorities”."),
    phrase("Other apps on Debian and Ubuntu: copy the file to {folder}, and run {command}.", {
      folder: code("/usr/local/share/ca-certificates/"),
      command: code("sudo update-ca-certificates"),
    }),
  ],
};

function code(text: string): string {
  return `<code>${text}</code>`;
}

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
 * Returns two documents, keyed by URL path: the certificate of the private certificate authority, and a page that
 * explains how to trust it. The page is self-contained, because it is also served over plain HTTP. If there is no
 * private authority, the map is empty.
 */
export function trustDocuments(
  authority: string | undefined,
  address: PublicAddress | undefined,
): ReadonlyMap<string, PublicDocument> {
  if (authority === undefined || address === undefined) return new Map();
  return new Map<string, PublicDocument>([
    ["/trust", { type: "text/html; charset=utf-8", text: (language) => page(address, language) }],
    ["/holdfast.crt", { type: "application/x-x509-ca-cert", text: authority }],
  ]);
}

/**
 * Renders the page. The fingerprint is omitted, because an attacker who can replace the certificate could also replace
 * the fingerprint.
 */
function page(address: PublicAddress, language: Language): string {
  const { hostname } = new URL(address.origin);
  const text = (message: Phrase) => translatePhrase(message, language);
  const title = text(phrase("Trust {hostname} on this device", { hostname }));
  const purpose = phrase(
    "Install this certificate once on each device. Your browser then stops showing security warnings, and you can use passkeys. The certificate is valid only for the address of this server.",
  );
  const verification = phrase(
    "Ask your administrator for the fingerprint that Holdfast prints when it starts. Open the file, and check that the SHA-256 fingerprint in its details is the same. You can also show the fingerprint in a terminal:",
  );
  const devices = Object.entries(stepsByDevice).map(
    ([device, steps]) =>
      `<details name="device"><summary>${device}</summary><ol><li>${steps.map(text).join("<li>")}</ol></details>`,
  );
  return `<!doctype html>
<html lang="${language}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Holdfast</title>
<style>${style}</style>
<main>
<b>Holdfast</b>
<h1>${title}</h1>
<p>${text(purpose)}</p>
<h2>1. ${text(phrase("Download the certificate"))}</h2>
<p><a href="holdfast.crt">${text(phrase("Download holdfast.crt"))}</a></p>
<h2>2. ${text(phrase("Verify the certificate"))}</h2>
<p>${text(verification)}</p>
<p>${code("openssl x509 -in holdfast.crt -noout -fingerprint -sha256")}</p>
<h2>3. ${text(phrase("Install the certificate"))}</h2>
${devices.join("")}
<h2>4. ${text(phrase("Restart your browser"))}</h2>
<p><a href="${linkTo(address)}/">${text(phrase("Open Holdfast"))}</a></p>
</main>
</html>`;
}
