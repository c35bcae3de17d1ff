export { startCluster } from "./cluster.ts";
export type { LocalCluster } from "./cluster.ts";

export { clusterSettings } from "./settings.ts";
export type { ClusterSettings } from "./settings.ts";
