/** A form in a dialog can hold input that is not saved yet. Whatever would lose or ignore that input asks the form first. */

/** Asks the user to save or discard the input, and calls `proceed` once they have. */
type Question = (proceed: () => void) => void;

const questions = new Set<Question>();

/** Registers a form that has unsaved input. Returns the function that unregisters it. */
export function holdUnsavedInput(ask: Question): () => void {
  questions.add(ask);
  return () => void questions.delete(ask);
}

/** Runs an action immediately, or after the user has saved or discarded the input of every form. They may do neither. */
export function afterUnsavedInput(action: () => void): void {
  const [ask] = questions;
  if (ask === undefined) return action();
  ask(() => {
    questions.delete(ask);
    afterUnsavedInput(action);
  });
}
