package dev.huck.example.clone;

import dev.huck.raft.api.Result;
import java.util.Arrays;

/** Sends commands to a node under test. */
interface TestCommandSender {
    Result send(String name, Object... arguments);

    /** Sends a command that is given as one line of space-separated words. */
    default Result line(String line) {
        String[] words = line.split(" ");
        return send(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }
}
