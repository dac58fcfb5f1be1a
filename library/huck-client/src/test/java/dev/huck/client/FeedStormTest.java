package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.storm.Storm;
import dev.huck.raft.testkit.storm.StormFailure;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the feed from changing nodes of simulated clusters with faults. */
@Tag("long")
class FeedStormTest {
    private long eventsRead;

    @Test
    void consumersGetEveryAcknowledgedEventOnceAndInOrder() {
        Storm.of(NumberEmitter::machine)
                .programs(random -> List.of(new EmitAndRead(), new EmitAndRead()))
                .withoutReloadingClasses()
                .seeds(Integer.getInteger("huck.storm.seeds", 10))
                .run();
        assertTrue(eventsRead > 100, eventsRead + " events");
    }

    @Test
    void replicasWhoseEventsDifferAreNoticed() {
        AtomicInteger instances = new AtomicInteger();
        Storm storm = Storm.of(() -> NumberEmitter.withPrefix(instances.incrementAndGet() + ":"))
                .commands(random -> Command.of("emit", 1))
                .withoutReloadingClasses()
                .seeds(3);
        assertThrows(StormFailure.class, storm::run);
    }

    /** Emits on its first connection. On its second connection it reads, and sometimes commits. */
    private final class EmitAndRead implements StormProgram {
        private long acknowledged;
        private long acknowledgedBeforeRead;
        private long lastNumber;
        private String position = "0";
        private long nextEmitNanos = Long.MIN_VALUE;
        private int turn;
        private boolean isFinishing;

        @Override
        public int connections() {
            return 2;
        }

        @Override
        public Command next(int connection, long nanos) {
            if (connection == 0) {
                if (isFinishing || nanos < nextEmitNanos) {
                    return null;
                }
                nextEmitNanos = nanos + 50_000_000;
                return Command.of("emit", 2);
            } else if (isFinished()) {
                return null;
            }
            acknowledgedBeforeRead = acknowledged;
            return switch (turn++ % 4) {
                case 0 -> Command.of("raft", "feed", "commit", "relay", position);
                case 1 -> Command.of("raft", "feed", "read", position, "count", 3);
                default -> Command.of("raft", "feed", "read", position, "block", 200);
            };
        }

        @Override
        public void received(int connection, Command command, Result result, long nanos) {
            if (result instanceof Result.Error error) {
                assertFalse(error.message().matches("(UNDONE|TRIMMED) .*"), error.message());
            } else {
                StormProgram.super.received(connection, command, result, nanos);
            }
        }

        @Override
        public void answered(int connection, Command command, String answer, long nanos) {
            if (connection == 0) {
                // A late reply must not make a finished program unfinished.
                acknowledged = isFinishing ? acknowledged : Long.parseLong(answer);
            } else if (command.is(1, "read")) {
                assertTrue(lastNumber >= acknowledgedBeforeRead, "an empty reply hides an acknowledged event");
            }
        }

        @Override
        public void receivedElements(int connection, Command command, List<Result> elements, long nanos) {
            for (int i = 0; i < elements.size(); i += 2) {
                position = elements.get(i).asString();
                assertEquals(Long.toString(++lastNumber), elements.get(i + 1).asString());
                eventsRead++;
            }
        }

        @Override
        public void unanswered(int connection, Command command) {}

        @Override
        public void finish() {
            isFinishing = true;
        }

        @Override
        public boolean isFinished() {
            return isFinishing && lastNumber >= acknowledged;
        }
    }
}
