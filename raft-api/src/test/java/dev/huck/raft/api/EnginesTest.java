package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TransportProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests which engine is chosen as more engines are added to the path. */
class EnginesTest {
    private static final Path DIRECTORY = Path.of("data");
    private static final Node.Engine RAFT = new StubEngine("raft", false);
    private static final Node.Engine RAFT_ON_DISK = new StubEngine("raft", true);
    private static final Node.Engine OTHER = new StubEngine("other", false);
    private static final Node.Engine OTHER_ON_DISK = new StubEngine("other", true);
    private static final Node.Engine THIRD = new StubEngine("third", false);

    private record StubEngine(String name, boolean isThere) implements Node.Engine {

        @Override
        public boolean existsIn(Path directory) {
            return isThere;
        }

        @Override
        public Node open(Options options, Supplier<? extends Machine> machine) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void additionalEngineDoesNotReplaceTheDefault() {
        assertSame(RAFT, choose("", RAFT));
        assertSame(RAFT, choose("", OTHER, RAFT));
        assertSame(RAFT, choose("", RAFT, THIRD, OTHER));
    }

    @Test
    void existingDirectoryKeepsItsEngine() {
        assertSame(OTHER_ON_DISK, choose("", RAFT, OTHER_ON_DISK));
        assertSame(RAFT_ON_DISK, choose("", OTHER, RAFT_ON_DISK));
    }

    @Test
    void choiceAmongNonDefaultEnginesDoesNotDependOnTheirOrder() {
        assertSame(OTHER, choose("", OTHER));
        assertSame(OTHER, choose("", OTHER, THIRD));
        assertSame(OTHER, choose("", THIRD, OTHER));
    }

    @Test
    void errorForAMissingProviderNamesItsArtifact() {
        assertEquals(
                "ERR no Engine chosen: none is on the module path or the class path; add the dependency"
                        + " dev.huck:raft-core",
                refusal(""));
        assertEquals(
                "ERR no Engine 'ratis': there are [raft]; add the dependency dev.huck:engine-ratis",
                refusal("ratis", RAFT));
        assertEquals(
                "; add the dependency dev.huck:transport-redcon",
                Providers.missingArtifactHint(TransportProvider.class, ""));
    }

    @Test
    void namedEngineIsChosen() {
        assertSame(OTHER, choose("other", RAFT, OTHER));
        assertSame(OTHER_ON_DISK, choose("other", RAFT, OTHER_ON_DISK));
        assertEquals("ERR no Engine 'rift': there are [raft, other]", refusal("rift", RAFT, OTHER));
    }

    /** An engine that was written against the first release can't report whether the directory holds its node. */
    @Test
    void namedEngineIsChosenEvenIfAnotherEngineClaimsTheDirectory() {
        assertEquals(OTHER, choose("other", RAFT_ON_DISK, OTHER));
    }

    private static Node.Engine choose(String wanted, Node.Engine... all) {
        return Engines.choose(wanted, DIRECTORY, List.of(all));
    }

    private static String refusal(String wanted, Node.Engine... all) {
        return assertThrows(StartFailed.class, () -> choose(wanted, all)).getMessage();
    }
}
