/** The limits on comments. docs/reference/comments.md explains them. */
export const commentLimits = {
  /** The length of one comment, in Unicode code points. */
  textLengthMax: 2000,
  /** The number of people whom one comment can mention. */
  mentionsMax: 10,
  /** The number of comments in one thread, including the first. */
  threadCommentsMax: 100,
  /** The number of comments on one file, including replies. */
  fileCommentsMax: 1000,
  /** The total size of the comments on one file. */
  fileBytesMax: 1_000_000,
} as const;

/** Whether deleting a comment deletes its thread: it must be the first, and the user must be allowed to delete all. */
export function deletesThread<Id>(commentId: Id, threadId: Id, mayDeleteEach: readonly boolean[]): boolean {
  return commentId === threadId && mayDeleteEach.every(Boolean);
}
