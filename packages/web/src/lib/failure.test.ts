import { errorFromHttp, HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import { explainFailure, isRetryable } from "./failure.ts";

test("the server's message is shown without repeating its advice", () => {
  const failure = explainFailure(
    new HoldfastError("nameTaken", "“a.txt” is already in this folder. Choose another name.", { requestId: "r1" }),
  );
  expect(failure).toEqual({
    kind: "nameTaken",
    title: "“a.txt” is already in this folder. Choose another name.",
    advice: "",
    requestId: "r1",
  });
});

test("Object Lock is recognised by its reason, in any language", () => {
  const { advice } = explainFailure(new HoldfastError("denied", "Die Version ist gesperrt.", { reason: "ObjectLock" }));
  expect(advice).toBe("Object Lock also applies to administrators.");
});

test("the browser's message for a connection error is replaced", () => {
  expect(explainFailure(new HoldfastError("unavailable", "Failed to fetch")).title).toBe(
    "The server cannot be reached",
  );
});

test("a bug in the web app is not reported as a server error", () => {
  expect(explainFailure(new TypeError("x is undefined")).title).toBe("Something went wrong on this page");
});

test("only temporary errors are retried", () => {
  expect(isRetryable(errorFromHttp(503, ""))).toBe(true);
  expect(isRetryable(errorFromHttp(422, ""))).toBe(true);
  expect(isRetryable(errorFromHttp(409, ""))).toBe(false);
  expect(isRetryable(errorFromHttp(401, ""))).toBe(false);
  expect(isRetryable(new TypeError("bug"))).toBe(false);
});
