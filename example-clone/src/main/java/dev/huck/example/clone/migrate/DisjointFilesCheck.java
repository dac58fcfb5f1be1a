package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that several files can be imported together: each has its own slots, and they agree on the functions. */
final class DisjointFilesCheck {
    private static final Pattern LIBRARY_NAME = Pattern.compile("(?i)\\A.*\\sname=\\W?(\\w+)");

    private record Library(RedisDataFiles file, String code) {}

    private final Map<Integer, RedisDataFiles> owners = new HashMap<>();
    private final Map<String, Library> libraries = new HashMap<>();
    private final Map<String, Library> librariesOfFile = new HashMap<>();

    /** Records that a file has a key in a slot. */
    void useSlot(RedisDataFiles file, int slot) {
        RedisDataFiles owner = owners.computeIfAbsent(slot, none -> file);
        if (!owner.equals(file)) {
            throw new MigrationException(
                    owner + " and " + file + " both have keys of slot " + slot + ", so they may have the same"
                            + " keys: name one file for each master or shard, or import the dumps one by one with --merge");
        }
    }

    /** Records a {@code FUNCTION} command of a file. */
    void useFunction(RedisDataFiles file, Command function) {
        if (function.count() < 2 || !function.is(0, "load")) {
            throw new MigrationException(
                    file + " deletes or restores functions, which would also act on those of the other"
                            + " files: let Redis load it, send SAVE, and import that dump");
        }
        String code = new String(function.bytes(function.count() - 1), StandardCharsets.ISO_8859_1);
        Matcher name = LIBRARY_NAME.matcher(code);
        librariesOfFile.put(name.find() ? name.group(1) : "", new Library(file, code));
    }

    /** Compares the libraries that a file ends with to those of the earlier files. */
    void endFile() {
        librariesOfFile.forEach((name, library) -> {
            Library earlier = libraries.putIfAbsent(name, library);
            if (earlier != null && !earlier.code().equals(library.code())) {
                throw new MigrationException(
                        earlier.file() + " and " + library.file() + " have different versions of the library '" + name
                                + "': import the dumps one by one with --merge, the one with the right version last");
            }
        });
        librariesOfFile.clear();
    }
}
