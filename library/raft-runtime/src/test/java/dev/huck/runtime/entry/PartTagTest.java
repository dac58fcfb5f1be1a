package dev.huck.runtime.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartTagTest {

    @Test
    void entryDiffersFromOneWithoutTagsOnlyAfterItsLastCommand() {
        Command set = Command.of("SET", "key", "x".repeat(10_000));
        Command flush = Command.of("FLUSHALL");
        PartTag tag = new PartTag(-5, 3);
        byte[] plain = LogEntryCodec.commands(1, 2, List.of(set, flush, set));
        byte[] tagged = LogEntryCodec.commands(1, 2, List.of(set, tag.wrap(flush), set));

        assertEquals(plain.length, Arrays.mismatch(plain, tagged));
        assertEquals(Map.of(), LogEntryCodec.reader(plain).readPartTags());
        assertEquals(Map.of(1, tag), LogEntryCodec.reader(tagged).readPartTags());
        assertEquals(
                Map.of(1, tag),
                LogEntryCodec.reader(LogEntryCodec.compressed(tagged)).readPartTags());
    }
}
