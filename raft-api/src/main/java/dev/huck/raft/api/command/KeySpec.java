package dev.huck.raft.api.command;

import java.util.Set;

/**
 * A key specification as in Redis 7: where a command's keys are and how it uses them.
 *
 * <p>Positions count all arguments after the command's name, from 1, as in Redis.
 *
 * @param access Redis's flags for the use of the keys: {@code RO}, {@code RW}, {@code OW} or {@code RM}, then
 *     {@code access}, {@code update}, {@code insert}, {@code delete}; {@code not_key} for an argument that is not a
 *     key, such as a channel; {@code incomplete} if the command may use more keys than the specification finds.
 *     {@code not_key} together with {@code incomplete} stands for keys that depend on the stored data; a user then
 *     needs permission for all keys
 * @param keyword the word before the first key, such as {@code STREAMS}; empty if the key has a fixed position
 * @param begin position of the first key, or of the number of keys if they are counted. With a keyword, the position
 *     where the search for it starts; a negative one counts from the end, and the search goes backwards
 * @param counted whether an argument with the number of keys directly precedes the keys
 * @param last distance from the first key to the last; negative counts from the end; 0 if the keys are counted
 * @param step distance between keys
 * @param limit 2 if only the first half of the remaining arguments are keys, 3 for a third, and so on; 0 or 1 for all
 */
public record KeySpec(Set<String> access, String keyword, int begin, boolean counted, int last, int step, int limit) {

    /** Checks the positions and copies the flags. */
    public KeySpec {
        access = Set.copyOf(access);
        if (begin == 0 || step < 1) {
            throw new IllegalArgumentException("invalid key positions: first " + begin + ", step " + step);
        }
    }

    /**
     * Specifies a single key.
     *
     * @param place the key's position
     * @return the specification
     */
    public static KeySpec at(int place) {
        return range(place, place, 1);
    }

    /**
     * Specifies evenly spaced keys.
     *
     * @param first position of the first key
     * @param last position of the last key; negative counts from the end
     * @param step distance between keys
     * @return the specification
     */
    public static KeySpec range(int first, int last, int step) {
        return new KeySpec(Set.of(), "", first, false, last < 0 ? last : last - first, Math.max(1, step), 0);
    }

    /**
     * Specifies keys that are preceded by an argument with their number.
     *
     * @param place position of the argument with the number of keys
     * @return the specification
     */
    public static KeySpec counted(int place) {
        return new KeySpec(Set.of(), "", place, true, 0, 1, 0);
    }

    /**
     * Specifies keys that follow a keyword.
     *
     * @param keyword the keyword, in any case
     * @param from position where the search for the keyword starts; a negative position counts from the end, and the
     *     search goes backwards
     * @param last distance from the first key to the last; negative counts from the end
     * @param limit 2 if only the first half of the following arguments are keys; 0 for all
     * @return the specification
     */
    public static KeySpec after(String keyword, int from, int last, int limit) {
        return new KeySpec(Set.of(), keyword, from, false, last, 1, limit);
    }

    /**
     * Replaces the access flags.
     *
     * @param words Redis's flags, as for {@link #access()}
     * @return the specification
     */
    public KeySpec access(String... words) {
        return new KeySpec(Set.of(words), keyword, begin, counted, last, step, limit);
    }
}
