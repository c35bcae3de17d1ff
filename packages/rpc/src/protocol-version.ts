/**
 * Keeps builds with different protocols from working together (ADR 120). The version is part of each call's HTTP/2 path,
 * because builds from before this check would ignore a header and carry out the call.
 */
import { HoldfastError } from "@holdfast/base";

/** Increase this number whenever the previous build could misunderstand a call, a response or an event. */
export const protocolVersion = 2;

const versionPrefix = `/v${protocolVersion}`;

/** Returns the HTTP/2 path with which this build calls a method. `path` has the form "/package.Service/Method". */
export function versionedPath(path: string): string {
  return versionPrefix + path;
}

/**
 * Returns the method's path for a call that has arrived, or undefined if the caller uses another protocol version. Only
 * third-party gRPC clients may omit the version.
 */
export function methodPathOf(receivedPath: string, isFromHoldfast: boolean): string | undefined {
  if (receivedPath.startsWith(`${versionPrefix}/`)) return receivedPath.slice(versionPrefix.length);
  return isFromHoldfast ? undefined : receivedPath;
}

/**
 * Returns the error for a call between different protocol versions. It is `unavailable`, so that the caller treats the
 * other machine as offline, and continues as soon as both run the same version.
 */
export function versionMismatch(): HoldfastError {
  return new HoldfastError(
    "unavailable",
    "The machines of this cluster run incompatible versions of Holdfast, and refuse each other's requests. Compare `holdfast --version` on all machines, and upgrade those that run the older version.",
    { reason: "VersionMismatch" },
  );
}

/** Returns the error with which a server refuses a call for which `methodPathOf` has returned undefined. */
export function refusalOfVersion(receivedPath: string): HoldfastError {
  const error = versionMismatch();
  // Supervisors that state no version print a `precondition` error, but hide the message of an `unavailable` error.
  const isFromSupervisor = receivedPath.startsWith("/holdfast.machines.v1.MachineService/");
  return isFromSupervisor ? new HoldfastError("precondition", error.message) : error;
}
