import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { roleCertificateName } from "@holdfast/base";
import type { TlsCredentials } from "@holdfast/rpc/node";
import { spareCopies } from "@holdfast/runtime/node";
import { isKeyOf, isSoundAuthorityCertificate } from "../authority.ts";
import { pemBlock } from "../pem.ts";

const fileName = roleCertificateName;

/**
 * Reads a node's certificate, its key and the authority's certificate from its data directories
 * (docs/reference/formats/node-files.md). A damaged file is repaired from its spare copy. Returns undefined if no
 * directory has a valid file.
 */
export async function readCertificateFiles(directories: readonly string[]): Promise<TlsCredentials | undefined> {
  for (const directory of directories) {
    const file = path.join(directory, fileName);
    const text = await spareCopies
      .repair(file, (found, spare) => (credentialsIn(found) === undefined ? spare : found))
      .then(() => readFile(file, "utf8"))
      .catch((error: NodeJS.ErrnoException) => {
        // If there are several directories, one that cannot be read is skipped, because the others contain the same
        // file.
        if (error.code === "ENOENT" || directories.length > 1) return "";
        throw error;
      });
    const credentials = credentialsIn(text);
    if (credentials !== undefined) return credentials;
  }
  return undefined;
}

/** Parses the file. Returns undefined unless the key matches the certificate and the authority has signed it. */
function credentialsIn(text: string): TlsCredentials | undefined {
  const certificate = pemBlock(text, "CERTIFICATE") ?? "";
  const privateKey = pemBlock(text, "PRIVATE KEY") ?? "";
  const authority = pemBlock(text.slice(certificate.length), "CERTIFICATE") ?? "";
  if (!isSoundAuthorityCertificate(authority) || !isKeyOf(certificate, privateKey)) return undefined;
  const isIssued = new X509Certificate(certificate).verify(new X509Certificate(authority).publicKey);
  return isIssued ? { authority, own: { certificate, privateKey } } : undefined;
}

/**
 * Writes the file to every directory, readable only by its owner. One successful write is enough; if all fail, the
 * first error is thrown.
 */
export async function writeCertificateFiles(
  directories: readonly string[],
  { authority, own }: TlsCredentials & { readonly own: NonNullable<TlsCredentials["own"]> },
): Promise<void> {
  const text = own.certificate + own.privateKey + authority;
  const failures: unknown[] = [];
  for (const directory of directories) {
    try {
      await spareCopies.write(path.join(directory, fileName), text);
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length === directories.length) throw failures[0];
}
