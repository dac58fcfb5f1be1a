package dev.huck.example.clone.command.script;

import dev.huck.raft.api.CommandException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The parsed optional first line of a script, such as {@code #!lua flags=no-writes}.
 *
 * @param flags the flags listed after {@code flags=}
 * @param code the source after the first line; it keeps the line break, so that errors report correct line numbers
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ScriptShebang(Set<String> flags, byte[] code) {
    static final String NO_WRITES = "no-writes";
    static final String ALLOW_OOM = "allow-oom";
    static final String ALLOW_CROSS_SLOT_KEYS = "allow-cross-slot-keys";
    private static final Set<String> KNOWN =
            Set.of(NO_WRITES, ALLOW_OOM, "allow-stale", "no-cluster", ALLOW_CROSS_SLOT_KEYS);

    /** Whether a script starts with a shebang line. */
    static boolean isPresentIn(byte[] source) {
        return source.length >= 2 && source[0] == '#' && source[1] == '!';
    }

    /**
     * Parses the shebang line of a script, if the script has such a line.
     *
     * @throws CommandException if the line names an unknown engine, option or flag
     */
    static ScriptShebang of(byte[] source) {
        if (!isPresentIn(source)) {
            return new ScriptShebang(Set.of(), source);
        }
        int end = 0;
        while (end < source.length && source[end] != '\n') {
            end++;
        }
        if (end == source.length) {
            throw new CommandException("ERR Invalid script shebang");
        }
        List<String> words = List.of(new String(source, 0, end, StandardCharsets.UTF_8).split(" +"));
        if (!words.get(0).equals("#!lua")) {
            throw new CommandException("ERR Unexpected engine in script shebang: " + words.get(0));
        }
        Set<String> flags = new HashSet<>();
        for (String word : words.subList(1, words.size())) {
            if (!word.startsWith("flags=")) {
                throw new CommandException("ERR Unknown lua shebang option: " + word);
            }
            for (String flag : word.substring("flags=".length()).split(",")) {
                if (!flag.isEmpty() && !KNOWN.contains(flag)) {
                    throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
                }
                flags.add(flag);
            }
        }
        return new ScriptShebang(flags, Arrays.copyOfRange(source, end, source.length));
    }
}
