import { getCACertificates, setDefaultCACertificates } from "node:tls";

let areTrusted = false;

/** Trusts the authorities of the operating system, as browsers do. By itself Node only trusts those that it brings. */
export function trustSystemAuthorities(): void {
  if (!areTrusted) setDefaultCACertificates([...getCACertificates("default"), ...getCACertificates("system")]);
  areTrusted = true;
}
