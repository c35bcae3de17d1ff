// What worker threads need from this package. They avoid `index.ts`, which would load native libraries into each thread.
export { BufferGarbage } from "./buffer-garbage.ts";
export { createNodeRandom } from "./node-random.ts";
export { createNodeTimers } from "./node-timers.ts";
export { systemCalls } from "./system-calls.ts";
