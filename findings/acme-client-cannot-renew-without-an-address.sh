#!/usr/bin/env bash
# Guess: the acme-client call that obtained a certificate also renews it after a restart with the same account key.
# Seen:  with acme-client 5.4.0 and Debian's pebble 2.4.0, this works only if the account has an e-mail address. For a known key,
#        auto() sends an account update. Without an address the update is empty, and pebble refuses it. Looking up the account
#        with onlyReturnExisting first avoids the error. Other authorities were not tested.
# So:    a setup that works on the first day fails when renewal is due. Holdfast looks up the account first.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund acme-client@5.4.0
apt-get download -qq 'pebble=2.4.0*' 2>/dev/null
dpkg -x pebble_*.deb .
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
echo '{"pebble":{"listenAddress":"127.0.0.1:14917","certificate":"cert.pem","privateKey":"key.pem","httpPort":14918}}' > pebble.json
PEBBLE_VA_NOSLEEP=1 usr/bin/pebble -config pebble.json >/dev/null &
curl -s -o /dev/null --cacert cert.pem --retry 20 --retry-connrefused --retry-delay 1 https://127.0.0.1:14917/dir

cat > order.mjs <<'JS'
import { createServer } from "node:http";
import acme from "acme-client";
let answer = "";
createServer((_request, response) => response.end(answer)).listen(14918, "127.0.0.1").unref();
async function order(accountKey, { email, isAskedFirst }) {
  const client = new acme.Client({ directoryUrl: "https://127.0.0.1:14917/dir", accountKey, backoffMin: 200 });
  if (isAskedFirst) await client.createAccount({ onlyReturnExisting: true }).catch(() => {});
  const [, csr] = await acme.crypto.createCsr({ altNames: ["localhost"] });
  const challenges = { challengeCreateFn: (_a, _c, text) => (answer = text), challengeRemoveFn: () => {} };
  return client
    .auto({ csr, email, termsOfServiceAgreed: true, skipChallengeVerification: true, ...challenges })
    .then(() => "issued", ({ message }) => message);
}
const ways = { "with an address": { email: "admin@example.org" }, without: {}, "without, asked first": { isAskedFirst: true } };
for (const [name, way] of Object.entries(ways)) {
  const key = await acme.crypto.createPrivateEcdsaKey();
  console.log(`${name}: ${await order(key, way)}, then ${await order(key, way)}`);
}
JS
NODE_EXTRA_CA_CERTS=cert.pem node order.mjs | tee seen
diff seen - <<'SEEN'
with an address: issued, then issued
without: issued, then Use POST-as-GET to retrieve account data instead of doing an empty update
without, asked first: issued, then issued
SEEN
