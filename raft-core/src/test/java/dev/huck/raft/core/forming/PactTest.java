package dev.huck.raft.core.forming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.forming.Pact.Found;
import dev.huck.raft.core.forming.Pact.Join;
import dev.huck.raft.core.forming.Pact.Promise;
import dev.huck.raft.core.forming.Pact.Standing;
import dev.huck.raft.core.forming.Pact.Wait;
import dev.huck.raft.core.forming.PactSearch.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Empty nodes create exactly one cluster, whatever messages they receive from each other and whenever. */
class PactTest {
    private static Standing free(long store) {
        return new Standing(store, false, 0);
    }

    private static Standing promised(long store, long to) {
        return new Standing(store, false, to);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "3, 2", "3, 3", "4, 3", "5, 3"})
    void whateverIsLostLateOrRepeatedThereIsOneClusterAndAllCanGetThere(int nodes, int expect) {
        Result result = new PactSearch(nodes, expect, Pact::next).run();
        assertEquals(1, result.mostClusters());
        assertEquals(List.of(), result.stuck());
    }

    /** Confirms the limit on the number of empty nodes that the documentation states. */
    @Test
    void twiceTheExpectedNumberCanFormTwoClusters() {
        assertEquals(2, new PactSearch(4, 2, Pact::next).run().mostClusters());
    }

    /** Shows that the model checker detects a faulty algorithm. */
    @Test
    void ifTheLowestThatANodeSeesFoundedThereCouldBeTwo() {
        PactSearch.Algorithm wrong = (self, expect, others) -> {
            boolean isLowest = others.stream().allMatch(other -> self.store() < other.store());
            return others.stream().anyMatch(Standing::isMember)
                    ? new Join()
                    : others.size() >= expect - 1 && isLowest ? new Found(List.of()) : new Wait();
        };
        assertTrue(new PactSearch(4, 3, wrong).run().mostClusters() > 1);
    }

    @Test
    void aNodeThatFoundsAlthoughItHasPromisedIsFound() {
        PactSearch.Algorithm wrong = (self, expect, others) -> {
            long heard = others.stream()
                    .filter(other -> other.promisedTo() == self.store())
                    .count();
            return heard >= expect - 1 ? new Found(List.of()) : Pact.next(self, expect, others);
        };
        assertTrue(new PactSearch(5, 3, wrong).run().mostClusters() > 1);
    }

    @Test
    void itPromisesToTheLowestOnceEnoughAreThere() {
        assertEquals(new Wait(), Pact.next(free(2), 3, List.of(free(1))));
        assertEquals(new Promise(1), Pact.next(free(2), 3, List.of(free(3), free(1))));
        assertEquals(new Wait(), Pact.next(free(1), 3, List.of(free(3), free(2))));
    }

    @Test
    void itFollowsTheOneThatItHasPromisedTo() {
        assertEquals(new Promise(1), Pact.next(promised(3, 2), 3, List.of(promised(2, 1))));
        assertEquals(new Wait(), Pact.next(promised(3, 2), 3, List.of(free(1))));
    }

    @Test
    void itFoundsWithAllThatHavePromised() {
        assertEquals(
                new Found(List.of(2L, 3L, 4L)),
                Pact.next(free(1), 3, List.of(promised(2, 1), promised(3, 1), promised(4, 1), free(5))));
    }

    @Test
    void itJoinsAClusterThatIsThereEvenIfItCouldFoundOne() {
        assertEquals(
                new Join(), Pact.next(free(1), 3, List.of(promised(2, 1), promised(3, 1), new Standing(9, true, 0))));
    }
}
