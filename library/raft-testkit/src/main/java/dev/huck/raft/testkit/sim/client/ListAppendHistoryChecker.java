package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.linear.ListAppend;
import dev.huck.raft.testkit.linear.ListAppend.Step;
import dev.huck.raft.testkit.sim.machine.AppendOnlyListMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records the requests and replies of the clients of a {@link AppendOnlyListMachine}, and checks them at the end of the run. */
public final class ListAppendHistoryChecker implements UserCommandSimClient.CommandHistory {
    private final InvariantViolationReporter report;
    private final Consistency consistency;
    private final List<Step> steps = new ArrayList<>();
    /**
     * The longest reply to a read of each list. Other replies are nearly always a prefix of it, and share its elements.
     */
    private final Map<String, LongestRead> longest = new HashMap<>();

    /** A list as text, its elements, and the offset at which each element ends in the text. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record LongestRead(String text, List<String> elements, int[] ends) {}

    public ListAppendHistoryChecker(InvariantViolationReporter report, Consistency consistency) {
        this.report = report;
        this.consistency = consistency;
    }

    @Override
    public void answered(Command command, long called, long returned, String answer) {
        boolean isPut = command.name().equals("put");
        String list = command.string(0);
        if (isPut) {
            steps.add(new Step(called, returned, list, command.string(1), null));
        } else {
            steps.add(new Step(called, returned, list, null, elements(list, answer)));
        }
    }

    private List<String> elements(String list, String answer) {
        if (answer.isEmpty()) {
            return List.of();
        }
        LongestRead known = longest.get(list);
        if (known != null && known.text.startsWith(answer)) {
            int last = Arrays.binarySearch(known.ends, answer.length());
            if (last >= 0) {
                return known.elements.subList(0, last + 1);
            }
        }
        List<String> elements = List.of(answer.split(" "));
        if (known == null || answer.length() > known.text.length()) {
            longest.put(list, new LongestRead(answer, elements, ends(elements)));
        }
        return elements;
    }

    @Override
    public void unanswered(Command command, long called) {
        if (command.name().equals("put")) {
            steps.add(new Step(called, Long.MAX_VALUE, command.string(0), command.string(1), null));
        }
    }

    private static int[] ends(List<String> elements) {
        int[] ends = new int[elements.size()];
        int end = -1;
        for (int i = 0; i < ends.length; i++) {
            end += 1 + elements.get(i).length();
            ends[i] = end;
        }
        return ends;
    }

    /**
     * Checks the history. Reads at {@code LOW} may return any committed state, so for them only the order of elements
     * is checked.
     */
    public void verify() {
        String wrong = ListAppend.check(steps, consistency != Consistency.LOW);
        if (wrong != null) {
            report.violated("lists", wrong);
        }
    }
}
