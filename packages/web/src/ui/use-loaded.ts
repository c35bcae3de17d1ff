import { useEffect, useState } from "react";
import { explainFailure } from "../lib/failure.ts";

export interface Loaded<T> {
  /** Undefined until the first answer. */
  readonly value: T | undefined;
  /** Why it could not be loaded; empty if it was. */
  readonly problem: string;
}

/** Loads something from the server, and again when `changes` changes. `load` must stay the same between renders. */
export function useLoaded<T>(load: () => Promise<T>, changes: unknown): Loaded<T> {
  const [value, setValue] = useState<T | undefined>(undefined);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    let isStopped = false;
    load().then(
      (loaded) => {
        if (isStopped) return;
        setValue(loaded);
        setProblem("");
      },
      (thrown: unknown) => {
        const { title, advice } = explainFailure(thrown);
        if (!isStopped) setProblem(`${title.replace(/\.$/, "")}. ${advice}`);
      },
    );
    return () => {
      isStopped = true;
    };
  }, [load, changes]);
  return { value, problem };
}
