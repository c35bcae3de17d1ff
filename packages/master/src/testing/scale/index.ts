export { fillStore, type FilledStore } from "./fill-store.ts";
export { ScaleReplicas, type ScaleInventories } from "./scale-replicas.ts";
export { scaleCapacityBytes, scaleChunkBytes, scaleNodeUuid, scaleZone, type ScaleSize } from "./scale-size.ts";
export { fillNames } from "./fill-names.ts";
export { openForFilling } from "./open-for-filling.ts";
export { cloneFiles } from "./clone-files.ts";
