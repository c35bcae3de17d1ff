import { HoldfastError } from "@holdfast/base";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import type { Location } from "../core/location.ts";
import type { RepositoryPorts } from "../repository.ts";
import type { Target } from "../target.ts";
import { DirectoryTarget } from "./directory-target.ts";
import type { S3Access } from "./s3-access.ts";
import { S3Client } from "./s3-client.ts";
import { S3Target } from "./s3-target.ts";

/** Returns the clock, timers and random numbers of the real machine. */
export function createNodePorts(): RepositoryPorts {
  return { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
}

/**
 * Returns the target at a location, without accessing it yet. A bucket requires `access`. Close the target after use.
 * Throws `invalidArgument` if `access` is missing or malformed.
 */
export function openTarget(location: Location, access?: S3Access): Target {
  if (location.kind === "directory") return new DirectoryTarget(location.path);
  if (access === undefined) throw new HoldfastError("invalidArgument", "An S3 location requires credentials.");
  return new S3Target(location, new S3Client(location, access, createNodePorts()));
}
