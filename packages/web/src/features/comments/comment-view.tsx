import { deletesThread, safeInteger } from "@holdfast/base";
import type { Comment } from "@holdfast/proto/model/v1/comment";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { PencilLine, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatMoment, formatWhen } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { useNow } from "../../ui/hooks/use-now.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { commentClient, reloadComments } from "./comment-client.ts";
import { CommentForm, openForm } from "./comment-form.tsx";
import styles from "./comments-panel.module.css";
import { useDraft, type Slot } from "./drafts.ts";
import { focusPanel, focusThread } from "./focus.ts";
import { splitAtMentions, type Mention } from "./model/mentions.ts";
import { authorName, isVisitor, type Thread } from "./model/threads.ts";

interface CommentViewProps {
  readonly entryId: number;
  readonly thread: Thread;
  readonly comment: Comment;
  /** Called when the user has deleted the whole thread. */
  readonly onThreadDeleted: () => void;
  /** Shown before the text. */
  readonly children: ReactNode;
}

/** Shows one comment or reply. Its text only ever becomes text nodes, so it cannot contain markup or links. */
export function CommentView(props: CommentViewProps): ReactNode {
  const { entryId, thread, comment, children } = props;
  const { commentId, author, text } = comment;
  const nowMs = useNow();
  const slot: Slot = `edit.${commentId}`;
  const isEditing = useDraft(entryId, slot) !== undefined;
  const name = authorName(author);
  const bareName = author?.name || author?.email || name;
  const createdAtMs = safeInteger(comment.createdAtMs);
  const mentions = mentionsOf(comment);
  return (
    <div className={styles.comment}>
      <div className={styles.author}>
        <Avatar
          profile={{
            id: author?.userId ?? 0n,
            kind: ProfileKind.PERSON,
            name: bareName,
            email: "",
          }}
          sizePx={28}
        />
        <div>
          <b title={author?.email} translate="no">
            <bdi>{bareName}</bdi>
          </b>
          <small>
            {isVisitor(author) && <span className={styles.visitor}>{t("Visitor")}</span>}
            {/* The label is separate from the name, because a long name is cut off. */}
            {author?.isGuest === true && bareName !== name && <span className={styles.visitor}>{t("Guest")}</span>}
            <span title={formatMoment(createdAtMs)}>{formatWhen(createdAtMs, nowMs)}</span>
            {comment.editedAtMs > 0n && (
              <span title={formatMoment(safeInteger(comment.editedAtMs))}>{` · ${t("edited")}`}</span>
            )}
          </small>
        </div>
        {comment.canEdit && !isEditing && (
          <IconButton label={t("Edit comment")} onClick={() => openForm(entryId, slot, { text, mentions })}>
            <PencilLine size={16} />
          </IconButton>
        )}
        {comment.canDelete && !isEditing && (
          <IconButton label={t("Delete comment")} onClick={() => askToDelete(props)}>
            <Trash2 size={16} />
          </IconButton>
        )}
      </div>
      {isEditing ? (
        <CommentForm
          entryId={entryId}
          slot={slot}
          label={t("Edit comment")}
          verb={t("Save")}
          send={(fields) => commentClient.editComment({ ...fields, commentId })}
          onClose={() => focusThread(thread.id)}
        />
      ) : (
        <>
          {children}
          <p className={styles.text} dir="auto">
            {splitAtMentions(text, mentions).map((part, position) =>
              part.mention === undefined ? <span key={position}>{part.text}</span> : <b key={position}>{part.text}</b>,
            )}
          </p>
        </>
      )}
    </div>
  );
}

/** Lists each mentioned person under the name and under the e-mail address, because the text can contain either. */
function mentionsOf({ mentions }: Comment): Mention[] {
  return mentions.flatMap((person) =>
    [person.name, person.email].map((name) => ({ userId: safeInteger(person.id), name })),
  );
}

function askToDelete({ entryId, thread, comment: { commentId }, onThreadDeleted }: CommentViewProps): void {
  const mayDeleteEach = thread.comments.map(({ canDelete }) => canDelete);
  const isWholeThread = thread.comments.length === 1 || deletesThread(commentId, thread.threadId, mayDeleteEach);
  const count = isWholeThread ? thread.comments.length - 1 : 0;
  const remove = async () => {
    await commentClient.deleteComment({ requestId: randomHex(), entryId: BigInt(entryId), commentId });
    if (isWholeThread) onThreadDeleted();
    await reloadComments(entryId);
    if (isWholeThread) focusPanel();
    else focusThread(thread.id);
  };
  openDialog({
    kind: "confirm",
    title: t("Delete this comment?"),
    text: t(
      "{count, plural, =0 {The comment} one {The comment and its reply} other {The comment and its # replies}} will be deleted for everyone. You cannot undo this.",
      { count },
    ),
    verb: t("Delete"),
    onConfirm: () => void remove().catch(showFailure),
  });
}
