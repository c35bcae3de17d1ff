/**
 * An extension of gRPC between our own processes (docs/internals/adr/0030-whole-answers-need-no-trailers.md). In a
 * request, the header allows an answer without trailers. In a response, it says that the call succeeded and how many
 * bytes follow.
 */
export const wholeAnswerHeader = "holdfast-whole-answer";
