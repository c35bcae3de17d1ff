// Writes the software bill of materials (SBOM) in the CycloneDX 1.6 format: https://cyclonedx.org/docs/1.6/json/
import { createHash } from "node:crypto";
import type { Component } from "./components.ts";
import type { Source } from "./source.ts";

const referenceOf = ({ name, version }: Component): string => `${name}@${version ?? "unknown"}`;

/** Returns a package URL, by which scanners look up vulnerabilities. */
function packageUrlOf({ name, version, integrity }: Component): string {
  const suffix = version === undefined ? "" : `@${version}`;
  return integrity === undefined ? `pkg:generic/${name}${suffix}` : `pkg:npm/${name.replace("@", "%40")}${suffix}`;
}

function describe(component: Component, parent = ""): object {
  const { name, version, licence, integrity, sourceUrl, embedded } = component;
  const reference = `${parent}${referenceOf(component)}`;
  const hash = integrity && Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex");
  const isNode = name.startsWith("node-linux-");
  return {
    "bom-ref": reference,
    type: isNode ? "platform" : "library",
    name,
    version,
    purl: packageUrlOf(component),
    // Vulnerability databases list Node.js under this name, and not under that of its npm package.
    cpe: isNode ? `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*` : undefined,
    licenses: [{ expression: licence }],
    hashes: hash && [{ alg: "SHA-512", content: hash }],
    externalReferences: sourceUrl && [{ type: "source-distribution", url: sourceUrl }],
    components: embedded.length === 0 ? undefined : embedded.map((each) => describe(each, `${reference}/`)),
  };
}

/** Returns a UUID (version 8) that depends only on `text`. A random one would differ between two builds. */
function uuidOf(text: string): string {
  const digits = createHash("sha256").update(text).digest("hex");
  return digits.replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-8$3-8$4-$5");
}

/** Returns the SBOM as JSON. `direct` names the components that Holdfast itself depends on, as `name@version`. */
export function sbomOf(
  release: { readonly name: string; readonly source: Source },
  components: readonly Component[],
  direct: readonly string[],
): string {
  const { version, commit, timeSeconds } = release.source;
  const holdfast = {
    "bom-ref": release.name,
    type: "application",
    name: "holdfast",
    version,
    licenses: [{ expression: "Apache-2.0" }],
    properties: commit === "" ? undefined : [{ name: "holdfast:commit", value: commit }],
  };
  const content = {
    metadata: { timestamp: new Date(timeSeconds * 1000).toISOString(), component: holdfast },
    components: components.map((component) => describe(component)),
    dependencies: [
      { ref: release.name, dependsOn: [...new Set(direct)].sort() },
      ...components.map((each) => ({ ref: referenceOf(each), dependsOn: [...new Set(each.dependencies)] })),
    ],
  };
  const serialNumber = `urn:uuid:${uuidOf(JSON.stringify(content))}`;
  const document = { bomFormat: "CycloneDX", specVersion: "1.6", serialNumber, version: 1, ...content };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
