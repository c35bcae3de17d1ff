import { getCACertificates, setDefaultCACertificates } from "node:tls";

let areTrusted = false;

/**
 * Trusts the operating system's certificate authorities, as browsers do. By default, Node trusts only its bundled list.
 */
export function trustSystemAuthorities(): void {
  if (!areTrusted) setDefaultCACertificates([...getCACertificates("default"), ...getCACertificates("system")]);
  areTrusted = true;
}
