/**
 * Destinations of replies: a client, a buffer until earlier replies are sent, another node, or a digest.
 *
 * <p><b>A state machine's error is escaped where it leaves the state machine</b>
 * ({@code ExactlyOneReplyGuard.writtenBy}), if it looks like one of Huck's ({@code ReservedErrors}). Result hashes and
 * sessions keep the original text, so released nodes agree on both. Without the escape, Redis clients would retry such
 * errors.
 */
package dev.huck.runtime.reply;
