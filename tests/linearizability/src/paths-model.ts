import { refusedStep, type Model } from "./model.ts";
import type { History } from "./operation.ts";

/** Operations on files. `content` is a hash. */
export type PathInput =
  | { readonly kind: "read"; readonly path: string }
  /**
   * Writes a file. If the file exists, it is replaced, unless `onlyIfAbsent` is set, in which case the write is
   * refused.
   */
  | { readonly kind: "write"; readonly path: string; readonly content: string; readonly onlyIfAbsent?: boolean }
  /** Refused if there is no file. */
  | { readonly kind: "delete"; readonly path: string }
  /** The rename is refused if there is no file at `from`, or if a file exists at `to` and `replaces` is not set. */
  | { readonly kind: "rename"; readonly from: string; readonly to: string; readonly replaces?: boolean };

/** Reading a missing file gives `content` undefined. */
export type PathOutput =
  | { readonly kind: "done" }
  | { readonly kind: "refused" }
  | { readonly kind: "content"; readonly content: string | undefined };

/** Content by path, without missing files. */
export type PathState = ReadonlyMap<string, string>;

/**
 * A model of a set of files, which is initially empty. If a rename connects two paths, the operations on both paths
 * must have the same key (see `connectPaths`).
 */
export const pathsModel: Model<PathState, PathInput, PathOutput> = {
  initial: new Map(),
  step: (state, input, output) => {
    if (input.kind === "read") {
      const isSeen = output === undefined || (output.kind === "content" && output.content === state.get(input.path));
      return isSeen ? state : refusedStep;
    }
    const next = change(state, input);
    if (output === undefined) return next ?? state;
    if (output.kind === "content") return refusedStep;
    return (output.kind === "done") === (next !== undefined) ? (next ?? state) : refusedStep;
  },
  keyOf: (state) => JSON.stringify([...state].sort(([left], [right]) => (left < right ? -1 : 1))),
  isReadOnly: (input) => input.kind === "read",
  describe: (input, output) => `${describeInput(input)} -> ${describeOutput(output)}`,
};

/** Returns undefined if the change is refused. */
function change(state: PathState, input: Exclude<PathInput, { kind: "read" }>): PathState | undefined {
  const next = new Map(state);
  switch (input.kind) {
    case "write":
      if (input.onlyIfAbsent === true && state.has(input.path)) return undefined;
      return next.set(input.path, input.content);
    case "delete":
      return next.delete(input.path) ? next : undefined;
    case "rename": {
      const content = state.get(input.from);
      if (content === undefined || (state.has(input.to) && input.replaces !== true)) return undefined;
      next.delete(input.from);
      return next.set(input.to, content);
    }
  }
}

/** Assigns the same key to paths that are connected by renames, and a separate key to every other path. */
export function connectPaths(history: History<PathInput, PathOutput>): History<PathInput, PathOutput> {
  const parent = new Map<string, string>();
  const rootOf = (path: string): string => {
    let root = path;
    for (let up = parent.get(root); up !== undefined; up = parent.get(root)) root = up;
    return root;
  };
  for (const { input } of history) {
    if (input.kind !== "rename") continue;
    const [from, to] = [rootOf(input.from), rootOf(input.to)];
    if (from !== to) parent.set(to, from);
  }
  return history.map((operation) => {
    const { input } = operation;
    return { ...operation, key: rootOf(input.kind === "rename" ? input.from : input.path) };
  });
}

function describeInput(input: PathInput): string {
  switch (input.kind) {
    case "read":
    case "delete":
      return `${input.kind} ${input.path}`;
    case "write":
      return `${input.onlyIfAbsent === true ? "create" : "write"} ${input.path} = ${input.content}`;
    case "rename":
      return `rename ${input.from} to ${input.to}${input.replaces === true ? " (replacing)" : ""}`;
  }
}

function describeOutput(output: PathOutput | undefined): string {
  if (output === undefined) return "unknown";
  return output.kind === "content" ? (output.content ?? "absent") : output.kind;
}
