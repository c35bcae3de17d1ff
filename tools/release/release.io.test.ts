import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { installedLibraries, namesLoadedBy, unbundledCode } from "./app-files.ts";
import { tarOf } from "./archives.ts";
import { packageComponent } from "./components.ts";
import { debianVersionOf } from "./debian-package.ts";
import { verifyIntegrity } from "./downloads.ts";
import { fileWith, linkTo, modes } from "./files.ts";
import { DependencyGraph, type Library, withDependencies } from "./libraries.ts";
import { noticesOf } from "./notices.ts";

function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "holdfast-release-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function libraryWith(name: string, license: string, files: Readonly<Record<string, string>> = {}): Library {
  const folder = temporaryFolder();
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(folder, file), text);
  const pinned = { name, version: "9.9.9", integrity: "sha512-" };
  return { ...pinned, manifest: { ...pinned, license }, folder, place: "", dependencies: new Map() };
}

test("tar reads an archive with long names, links, permissions and the given time", () => {
  const names = [99, 100, 101, 200].map((length) => `ä/${"n".repeat(length - "top/ä/".length - 1)}`);
  const files = names.flatMap((name, index) => [fileWith(name, name, modes.executable), linkTo(name, `link-${index}`)]);
  const archive = Buffer.concat([...tarOf(files, "top/", 1_000_000_000)]);
  const folder = temporaryFolder();
  execFileSync("tar", ["-xpf", "-", "-C", folder], { input: archive });
  for (const [index, name] of names.entries()) {
    const link = path.join(folder, `top/link-${index}`);
    expect([readlinkSync(link), readFileSync(link, "utf8")]).toEqual([name, name]);
    expect(statSync(link)).toMatchObject({ mode: 0o100_755, mtimeMs: 1e12 });
  }
  expect(Buffer.concat([...tarOf(files.toReversed(), "top/", 1_000_000_000)]).equals(archive)).toBe(true);
});

test("a download is refused unless it has the pinned hash", () => {
  const integrity = `sha512-${createHash("sha512").update("original").digest("base64")}`;
  const pinned = { name: "example", version: "1.0.0", integrity };
  expect(() => verifyIntegrity(pinned, Buffer.from("original"))).not.toThrow();
  expect(() => verifyIntegrity(pinned, Buffer.from("changed"))).toThrow("example@1.0.0 has the hash");
});

test("the libraries that a bundle loads are found by their names", () => {
  const code = `import a from "sharp"; import "polyfill"; require$1("@grpc/grpc-js"); here.resolve("@jsquash/jxl/dec.wasm");
    import("../../.pnpm/level@10.0.0/node_modules/level/index.js");
    const debug = require_src$2()("acme-client"); required("mime");
    //#region node_modules/.pnpm/jose@6.3.1/node_modules/jose/index.js`;
  expect([...namesLoadedBy(code)]).toEqual(["sharp", "polyfill", "@grpc/grpc-js", "@jsquash/jxl", "level"]);
});

test("the libraries of programs without a bundle are found through their imports", () => {
  const names = namesLoadedBy(unbundledCode());
  expect(["punycode.js", "@node-rs/crc32", "acme-client"].map((name) => names.has(name))).toEqual([true, true, false]);
});

test("a library's dependency is included only if its scripts can load it", () => {
  const place = (library: Library): Library => ({ ...library, place: `${library.name}/node_modules/${library.name}` });
  const names = ["used", "aliased", "native", "use", "types", "buffer"];
  const dependencies = new Map(names.map((name) => [name, place(libraryWith(name, "MIT", { "index.js": "" }))]));
  const files = { "index.js": "require('used/part'); require('buffer');", "index.d.ts": 'import "types";' };
  const top = place(libraryWith("top", "MIT", files));
  const manifest = { ...top.manifest, imports: { "#alias": "aliased" }, optionalDependencies: { native: "9.9.9" } };
  const installed = installedLibraries([{ ...top, manifest, dependencies }], "x64");
  const included = new Set(installed.map((file) => file.path.split("/")[0]));
  expect([...included]).toEqual(["top", "used", "aliased", "native"]);
});

test("a package's version sorts pre-releases first, and then by time", () => {
  expect(debianVersionOf({ version: "0.2.0-rc.1", timeSeconds: 1_000_000_000 })).toBe("0.2.0~rc.1-20010909014640");
});

test("a release stops at an unknown library inside a package, and at a copyleft package without sources", () => {
  const magick = libraryWith("@imagemagick/magick-wasm", "Apache-2.0", { NOTICE: "[ x265 4.1 (2026-01-01) ]" });
  expect(() => packageComponent(magick)).toThrow("contains x265, whose licence is unknown");
  expect(() => packageComponent(libraryWith("example", "LGPL-3.0"))).toThrow("where its source code is");
  expect(() => packageComponent(libraryWith("libheif-js", "LGPL-3.0"))).toThrow("and not for 9.9.9");
});

// On other systems, this test would download the native libraries for Linux.
test.runIf(process.platform === "linux")(
  "the notices cover the current dependencies and their embedded libraries",
  () => {
    const graph = new DependencyGraph(process.arch === "arm64" ? "arm64" : "x64");
    const packages = ["cli", "gateway", "observability", "previews", "rpc", "runtime", "web"];
    const direct = packages.flatMap((name) => [...graph.ownPackage(name).libraries.values()]);
    const notices = noticesOf("example", withDependencies(direct).map(packageComponent));
    // This library exists only inside the bundles.
    expect(notices).toMatch(/^acme-client \d.*: MIT$/m);
    expect(notices).toMatch(/^react \d.*: MIT$/m);
    expect(notices).toMatch(/^ {2}librsvg \d.*: LGPL-2.1-or-later$/m);
    expect(notices).toMatch(/^de265 \S+\n {2}https:/m);
    expect(notices).toContain("Standard text of MPL-1.1");
  },
);
