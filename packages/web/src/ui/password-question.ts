import { create } from "zustand";

interface PasswordQuestion {
  /** Closes the password prompt with its result. It is undefined while no prompt is open. */
  readonly answer: ((isGiven: boolean) => void) | undefined;
}

/** The state of the prompt that asks for the user's password before a sensitive change. */
export const usePasswordQuestion = create<PasswordQuestion>(() => ({ answer: undefined }));

let asked: Promise<boolean> | undefined;

/** Asks for the user's password and returns whether it was entered correctly. Concurrent calls share one prompt. */
export function askForPassword(): Promise<boolean> {
  asked ??= new Promise<boolean>((resolve) => {
    usePasswordQuestion.setState({
      answer: (isGiven) => {
        asked = undefined;
        usePasswordQuestion.setState({ answer: undefined });
        resolve(isGiven);
      },
    });
  });
  return asked;
}
