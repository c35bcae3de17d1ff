/**
 * Protects unsaved input in dialogs. Before an action would lose that input, the form asks the user to save or discard
 * it.
 */

/** Asks the user to save or discard the input, and calls `proceed` once they have. */
type Question = (proceed: () => void) => void;

const questions = new Set<Question>();

/** Registers a form that has unsaved input. Returns the function that unregisters it. */
export function holdUnsavedInput(ask: Question): () => void {
  questions.add(ask);
  return () => void questions.delete(ask);
}

/**
 * Runs an action once no form has unsaved input. If the user neither saves nor discards the input, the action never
 * runs.
 */
export function afterUnsavedInput(action: () => void): void {
  const [ask] = questions;
  if (ask === undefined) return action();
  ask(() => {
    questions.delete(ask);
    afterUnsavedInput(action);
  });
}
