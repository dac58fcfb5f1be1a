package dev.huck.client.coordination;

/**
 * The leader of an election.
 *
 * @param value the value that the leader has campaigned with, such as its address
 * @param token the leader's fencing token; later leaders have larger tokens
 */
public record ElectionLeader(String value, long token) {}
