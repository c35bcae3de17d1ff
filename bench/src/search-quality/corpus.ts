/** Real documents in English, German and Spanish, with their real names and folders, from packages of Debian 12. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import path from "node:path";
import { gunzipSync } from "node:zlib";

const packages = [
  "aptitude-doc-es=0.8.13-5",
  "debian-faq-de=11.1",
  "debian-policy=4.6.2.0",
  "debian-refcard=12.0",
  "debian-reference-de=2.100",
  "debian-reference-es=2.100",
  "developers-reference=12.18",
  "doc-debian=11.3+nmu1",
  "maint-guide-es=1.2.53",
  "texlive-lang-german=2022.20230122-1",
  "texlive-lang-spanish=2022.20230122-1",
];

export interface CorpusFile {
  /** The path below `/usr/share`, without the `.gz` that Debian adds. */
  readonly path: string;
  readonly content: Uint8Array;
}

/** Returns the documents and images of the packages. It downloads them into `folder` (45 MB) unless they are there. */
export async function readCorpus(folder: string): Promise<readonly CorpusFile[]> {
  const unpacked = path.join(folder, "unpacked");
  if (!existsSync(unpacked)) await download(folder, unpacked);
  const root = path.join(unpacked, "usr/share");
  const files: CorpusFile[] = [];
  for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
    const name = path.relative(root, path.join(entry.parentPath, entry.name));
    // `texlive` holds program files, and the folders that start with `_` hold the sources and icons of HTML manuals.
    if (!entry.isFile() || /^texlive\/|\/_/.test(name) || !/\.(pdf|html|txt|epub|png|jpg)(\.gz)?$/.test(name)) continue;
    const bytes = await readFile(path.join(root, name));
    files.push({ path: `/${name.replace(/\.gz$/, "")}`, content: name.endsWith(".gz") ? gunzipSync(bytes) : bytes });
  }
  return files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

async function download(folder: string, unpacked: string): Promise<void> {
  const cwd = path.join(folder, "download");
  await mkdir(cwd, { recursive: true });
  execFileSync("apt-get", ["download", "-qq", ...packages], { cwd });
  for (const name of await readdir(cwd))
    if (name.endsWith(".deb")) execFileSync("dpkg-deb", ["--extract", name, "files"], { cwd });
  await rename(path.join(cwd, "files"), unpacked);
  await rm(cwd, { recursive: true });
}
