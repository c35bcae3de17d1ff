import { errorFromHttp, HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import { explainFailure, isRetryable } from "./failure.ts";

test("the server's message is kept", () => {
  const failure = explainFailure(
    new HoldfastError("nameTaken", "“a.txt” is already in this folder.", { requestId: "r1" }),
  );
  expect(failure).toEqual({
    kind: "nameTaken",
    title: "“a.txt” is already in this folder.",
    advice: "Nothing was changed. Choose another name.",
    requestId: "r1",
  });
});

test("advice that the server's message has is not repeated", () => {
  const adviceFor = (message: string) => explainFailure(new HoldfastError("nameTaken", message)).advice;
  expect(adviceFor("It exists. Nothing was changed; choose another name.")).toBe("");
  expect(adviceFor("It exists. Nothing was changed.")).toBe("Choose another name.");
});

test("nobody is sent to an administrator about Object Lock, which binds them too", () => {
  const { advice } = explainFailure(new HoldfastError("denied", "This version is under a legal hold (Object Lock)."));
  expect(advice).toBe("This holds for administrators too.");
});

test("a connection error gets our own message, not the browser's", () => {
  expect(explainFailure(new HoldfastError("unavailable", "Failed to fetch")).title).toBe(
    "The server cannot be reached",
  );
});

test("a bug of the page is not reported as the server's", () => {
  expect(explainFailure(new TypeError("x is undefined")).title).toBe("Something went wrong on this page");
});

test("only temporary errors are retried", () => {
  expect(isRetryable(errorFromHttp(503, ""))).toBe(true);
  expect(isRetryable(errorFromHttp(422, ""))).toBe(true);
  expect(isRetryable(errorFromHttp(409, ""))).toBe(false);
  expect(isRetryable(errorFromHttp(401, ""))).toBe(false);
  expect(isRetryable(new TypeError("bug"))).toBe(false);
});
