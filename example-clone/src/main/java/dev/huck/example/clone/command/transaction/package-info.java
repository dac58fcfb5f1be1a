/**
 * Commands that contain other commands: transactions, and the wrapper for a database other than 0.
 *
 * <p>{@code WATCH} always reads at high consistency, because with a stale time earlier changes would abort the
 * transaction.
 *
 * <p>{@code PUBLISH}, {@code PUBSUB}, {@code PING}, {@code ECHO}, {@code TIME} and {@code SELECT} become part of a
 * transaction's entry. The client's node replaces {@code INFO} with an {@code ECHO} of its own reply. Other built-in
 * commands abort the transaction, because answering them at {@code EXEC} would merge replies from two nodes.
 */
package dev.huck.example.clone.command.transaction;
