package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records and checks the replies to the clients of a {@link dev.huck.raft.testkit.sim.machine.BlockingQueueMachine}. No element
 * is taken twice, a removed element never reappears, and no element is lost, unless the client that took it did not
 * receive the reply.
 */
public final class BlockingQueueHistoryChecker implements UserCommandSimClient.CommandHistory {
    private final InvariantViolationReporter report;
    private final boolean readsAreCurrent;
    /**
     * The time at which the put of each element was acknowledged. Elements that never expire are also in
     * {@link #nonExpiring}.
     */
    private final Map<String, Long> put = new HashMap<>();

    private final Map<String, String> nonExpiring = new HashMap<>();
    /** For each taken element, when the client that took it received the reply. */
    private final Map<String, Long> taken = new HashMap<>();

    private final Map<String, List<QueueRead>> reads = new TreeMap<>();
    /** For each queue, how many clients may have taken an element without receiving the reply. */
    private final Map<String, Integer> unansweredTakes = new HashMap<>();

    private record QueueRead(long called, long returned, Set<String> elements) {}

    /**
     * @param readsAreCurrent whether a read sees every write that was answered before the read began
     */
    public BlockingQueueHistoryChecker(InvariantViolationReporter report, boolean readsAreCurrent) {
        this.report = report;
        this.readsAreCurrent = readsAreCurrent;
    }

    @Override
    public void answered(Command command, long called, long returned, String answer) {
        String queue = command.string(0);
        switch (command.name()) {
            case "put" -> {
                put.put(command.string(1), returned);
                if (command.integer(2) == 0) {
                    nonExpiring.put(command.string(1), queue);
                }
            }
            case "take" -> {
                if (!answer.isEmpty() && taken.put(answer, returned) != null) {
                    violated(answer + " was taken twice");
                }
            }
            default -> {
                Set<String> elements = new HashSet<>(answer.isEmpty() ? List.of() : List.of(answer.split(" ")));
                reads.computeIfAbsent(queue, none -> new ArrayList<>()).add(new QueueRead(called, returned, elements));
            }
        }
    }

    @Override
    public void unanswered(Command command, long called) {
        if (command.name().equals("take")) {
            unansweredTakes.merge(command.string(0), 1, Integer::sum);
        }
    }

    /** Returns true for all commands except a {@code take} that blocks without a timeout. */
    @Override
    public boolean hasBoundedWait(Command command) {
        return !command.name().equals("take") || command.integer(1) != 0;
    }

    /**
     * Checks the whole history, once all clients have finished.
     *
     * @param left the elements that are still in the queues
     */
    public void verify(Set<String> left) {
        if (readsAreCurrent) {
            reads.values().forEach(this::checkNoElementReappears);
        }
        Map<String, Integer> lost = new TreeMap<>();
        nonExpiring.forEach((element, queue) -> {
            if (left.contains(element) && taken.containsKey(element)) {
                violated(element + " was taken, and is still there");
            } else if (!left.contains(element) && !taken.containsKey(element)) {
                lost.merge(queue, 1, Integer::sum);
            }
        });
        lost.forEach((queue, count) -> {
            int takers = unansweredTakes.getOrDefault(queue, 0);
            if (count > takers) {
                violated(count + " elements of " + queue + " are lost, and only " + takers
                        + " clients may have taken one without receiving the reply");
            }
        });
    }

    private void checkNoElementReappears(List<QueueRead> some) {
        some.sort(Comparator.comparingLong(QueueRead::called));
        // For each element, the time from which it is known to be gone.
        Map<String, Long> gone = new HashMap<>(taken);
        List<QueueRead> byReturn = new ArrayList<>(some);
        byReturn.sort(Comparator.comparingLong(QueueRead::returned));
        int over = 0;
        for (QueueRead look : some) {
            for (; over < byReturn.size() && byReturn.get(over).returned < look.called; over++) {
                QueueRead earlier = byReturn.get(over);
                put.forEach((element, since) -> {
                    if (since < earlier.called && !earlier.elements.contains(element)) {
                        gone.merge(element, earlier.returned, Math::min);
                    }
                });
            }
            for (String element : look.elements) {
                if (gone.getOrDefault(element, Long.MAX_VALUE) < look.called) {
                    violated(element + " was removed, and has reappeared");
                    return;
                }
            }
        }
    }

    private void violated(String what) {
        report.violated("queues", what);
    }
}
