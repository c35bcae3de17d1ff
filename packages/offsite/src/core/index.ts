export { advanceCoverage, passLength, planPortion } from "./coverage.ts";
export { formatLocation, isS3Location, parseLocation, type Location } from "./location.ts";
export { defaultRetention, planRetention, type RetentionPolicy } from "./retention.ts";
export { selectSnapshot, type Snapshot } from "./snapshot.ts";
