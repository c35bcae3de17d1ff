/**
 * Finds the operation that a request asks for. Only exact matches count, so an unsupported request is never mistaken
 * for a similar supported request.
 */
import type { Address } from "./address.ts";
import { extensions } from "./extensions.ts";
import { isHeaderInQuery, type S3Headers } from "./headers.ts";

/** The request properties that identify an operation. */
export interface Route {
  readonly method: string;
  readonly on: "service" | "bucket" | "object";
  /**
   * The query parameter that selects the operation. If it is omitted, the route is the default for its method and
   * target.
   */
  readonly selector?: string;
  /** A query parameter that must be present in addition to the selector. It names one of several configurations. */
  readonly idParameter?: string;
  /** Whether the operation is a listing, which refuses query parameters that no listing has. */
  readonly isListing?: boolean;
  /** Whether the request has the header `x-amz-copy-source`. */
  readonly isCopy?: boolean;
  /** Other parameters that the query may have. */
  readonly parameters?: readonly string[];
}

/**
 * The query parameters with which S3 selects an operation or a part of an object. Source: the S3 model of botocore
 * 1.45.
 */
export const subresources: ReadonlySet<string> = new Set(
  `abac accelerate acl analytics annotation attributes cors default-storage-class delete encryption intelligent-tiering
  inventory legal-hold lifecycle location logging metadataAnnotationTable metadataConfiguration metadataInventoryTable
  metadataJournalTable metadataTable metrics notification object-lock ownershipControls part partNumber policy
  policyStatus publicAccessBlock renameObject replication requestPayment restore retention select select-type session
  tagging torrent uploadId uploads versionId versioning versions website`.split(/\s+/),
);

const commonParameters = new Set(["x-id", "AWSAccessKeyId", "Expires", "Signature"]);

/** The query parameters of all listings. The last one is an extension of Ceph that permits any order. */
const listingParameters: ReadonlySet<string> = new Set(
  `bucket-region continuation-token delimiter encoding-type fetch-owner key-marker list-type marker max-buckets max-keys
  max-uploads prefix start-after upload-id-marker version-id-marker allow-unordered`.split(/\s+/),
);

/** Whether a method only reads. */
export function isReading(method: string): boolean {
  return method === "GET" || method === "HEAD";
}

/** Returns a function that finds a request's route. That function returns undefined if no route matches. */
export function createRouter<R extends Route>(
  routes: readonly R[],
): (method: string, address: Address, headers: S3Headers) => R | undefined {
  const specificFirst = routes.toSorted((a, b) => requiredCountOf(b) - requiredCountOf(a));
  const groups = Map.groupBy(specificFirst, ({ method, on }) => `${method} ${on}`);
  return (method, { bucket, key, query }, headers) => {
    const below = key === "" ? "bucket" : "object";
    const isCopy = headers["x-amz-copy-source"] !== undefined;
    const route = groups
      .get(`${method} ${bucket === "" ? "service" : below}`)
      ?.find((candidate) => isSelectedBy(candidate, query) && (candidate.isCopy === true) === isCopy);
    if (route === undefined) return undefined;
    for (const parameter of query.keys()) if (!allows(route, parameter)) return undefined;
    return route;
  };
}

function requiredCountOf({ selector, idParameter }: Route): number {
  return Number(selector !== undefined) + Number(idParameter !== undefined);
}

function isSelectedBy({ selector, idParameter }: Route, query: Address["query"]): boolean {
  return (selector === undefined || query.has(selector)) && (idParameter === undefined || query.has(idParameter));
}

function allows(route: Route, parameter: string): boolean {
  // Allow any parameter in a CORS preflight request, because its URL is the URL of the actual request.
  if (route.method === "OPTIONS") return true;
  if (parameter === route.selector || parameter === route.idParameter) return true;
  if (route.parameters?.includes(parameter) === true) return true;
  // An unknown parameter on a bucket selects another server's operation, whose client would misread a listing.
  if (route.isListing === true)
    return listingParameters.has(parameter) || extensions.get(parameter) === "supported" || isCommon(parameter);
  // Other reads ignore unknown parameters, because browsers and caches add their own.
  return isReading(route.method) ? !subresources.has(parameter) : isCommon(parameter);
}

function isCommon(parameter: string): boolean {
  return (
    commonParameters.has(parameter) || parameter.startsWith("response-") || isHeaderInQuery(parameter.toLowerCase())
  );
}
