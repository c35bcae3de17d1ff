export * from "./core/index.ts";
export { createRepository, generateRepositoryKey, hasRepository, openRepository } from "./open-repository.ts";
export type { RepositorySecret } from "./open-repository.ts";
export type * from "./repository.ts";
export type { Target, TargetFile } from "./target.ts";
