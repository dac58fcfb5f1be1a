package dev.huck.example.clone.command.script;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Function;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A library of Lua functions, loaded with {@code FUNCTION LOAD}.
 *
 * @param source the source code, as the client sent it
 * @param code the source without its first line, as the script engine runs it
 * @param functions the functions that the library registers
 * @param revision the revision of the script engine that has listed the functions; another might list different ones
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record FunctionLibrary(String name, byte[] source, Script code, List<Function> functions, int revision) {
    private static final String NAME = "name=";

    /** Returns the function with the given name, ignoring case, or null if the library has no such function. */
    @Nullable
    Function function(String called) {
        return functions.stream()
                .filter(function -> function.name().equalsIgnoreCase(called))
                .findFirst()
                .orElse(null);
    }

    /**
     * The parsed first line of a library, such as {@code #!lua name=mylib}.
     *
     * @param code the source after the first line; it keeps the line break, so that errors report correct line numbers
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record LibraryHeader(String name, byte[] code) {
        static LibraryHeader of(byte[] source) {
            int end = 0;
            while (end < source.length && source[end] != '\n') {
                end++;
            }
            String line = new String(source, 0, end, StandardCharsets.UTF_8);
            if (!line.startsWith("#!")) {
                throw new CommandException("ERR Missing library metadata");
            } else if (end == source.length) {
                throw new CommandException("ERR Invalid library metadata");
            }
            List<String> words = List.of(line.split(" +"));
            String name = name(words);
            String engine = words.get(0).substring(2);
            if (!engine.equalsIgnoreCase("lua")) {
                throw new CommandException("ERR Engine '" + engine + "' not found");
            }
            return new LibraryHeader(name, Arrays.copyOfRange(source, end, source.length));
        }

        private static String name(List<String> words) {
            String name = null;
            for (String word : words.subList(1, words.size())) {
                if (!word.startsWith(NAME)) {
                    throw new CommandException("ERR Invalid metadata value given: " + word);
                } else if (name != null) {
                    throw new CommandException("ERR Invalid metadata value, name argument was given multiple times");
                }
                name = word.substring(NAME.length()).replaceFirst("^([\"'])(.*)\\1$", "$2");
            }
            if (name == null) {
                throw new CommandException("ERR Library name was not given");
            } else if (!name.matches("\\w+")) {
                throw new CommandException("ERR Library names can only contain letters, numbers, or underscores(_) and"
                        + " must be at least one character long");
            }
            return name;
        }
    }
}
