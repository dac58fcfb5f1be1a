package dev.huck.raft.testkit.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * A reply as a simulated client receives it. All replies of the simulator's state machines have one element.
 *
 * @param text the text of a status or an error, including its code; null for other replies
 * @param isError whether the reply is an error
 * @param bytes the content of a string; null for other replies
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SimReply(@Nullable String text, boolean isError, byte @Nullable [] bytes) {}
