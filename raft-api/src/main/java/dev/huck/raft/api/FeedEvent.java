package dev.huck.raft.api;

/**
 * An event of a {@link Feed}.
 *
 * @param position identifies the event. Positions rise, but are not consecutive
 * @param previous the position of the event before this one; 0 for the first event. If a consumer has stored events whose
 *     positions lie between the two positions, a restore has undone those events
 * @param value what the write has emitted
 * @param <E> the type of the value
 */
public record FeedEvent<E>(long position, long previous, E value) {}
