package dev.huck.raft.testkit.sim.world;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reply as a simulated client receives it.
 *
 * @param text the text of a status or an error, including its code; null for other replies
 * @param isError whether the reply is an error
 * @param bytes the content of a string; null for other replies
 * @param elements the elements of an array, map or set; empty for other replies
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SimReply(@Nullable String text, boolean isError, byte @Nullable [] bytes, List<SimReply> elements) {
    /** Creates a reply without elements. */
    public SimReply(@Nullable String text, boolean isError, byte @Nullable [] bytes) {
        this(text, isError, bytes, List.of());
    }
}
