package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.command.transaction.ClientTransaction;
import dev.huck.example.clone.command.transaction.TransactionCommands;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.linear.Linearizability;
import dev.huck.raft.testkit.linear.Linearizability.Verdict;
import dev.huck.raft.testkit.linear.Model;
import dev.huck.raft.testkit.linear.Operation;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A simulation workload whose clients push to two lists, move elements between them, block and pop, and check that the
 * replies are linearizable. The clients switch to new lists every few calls, which keeps the linearizability search
 * short.
 */
final class ListLinearizabilityWorkload implements StormProgram {
    private static final int CONNECTIONS = 3;
    private static final int ROUND = 12;
    private static final String NIL = "nil";

    private enum ListOperation {
        PUSH,
        /** Pushes to both lists in one transaction. */
        PUSH_BOTH,
        POP,
        POP_DONE,
        WAIT_AND_MOVE,
        WAIT_AND_POP,
        /** The push-back that may follow an unanswered pop. No client sends this operation. */
        PUT_BACK
    }

    private record ListCall(ListOperation kind, char element) {}

    private record PendingCall(int round, long called, ListCall call) {}

    /**
     * The model state: each list is a string with one letter for each element.
     *
     * @param undelivered for each call of the round, the element that the call popped without getting a reply, or a
     *     space
     */
    private record ListsState(String todo, String done, String undelivered) {
        ListsState with(String todo, String done) {
            return new ListsState(todo, done, undelivered);
        }

        String heldBy(ListCall pop) {
            return String.valueOf(undelivered.charAt(pop.element - 'a')).strip();
        }

        ListsState holding(ListCall pop, char element) {
            char[] all = undelivered.toCharArray();
            all[pop.element - 'a'] = element;
            return new ListsState(todo, done, new String(all));
        }
    }

    private final RandomGenerator random;
    private final PendingCall[] sent = new PendingCall[CONNECTIONS];
    private final List<List<Operation<ListCall, String>>> rounds = new ArrayList<>();
    private int calls;
    private boolean isFinished;

    ListLinearizabilityWorkload(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public int connections() {
        return CONNECTIONS;
    }

    @Override
    public Command next(int connection, long nanos) {
        int round = calls / ROUND;
        if (round == rounds.size()) {
            rounds.add(new ArrayList<>());
        }
        ListCall call = new ListCall(ListOperation.values()[random.nextInt(ListOperation.values().length - 1)], (char)
                ('a' + calls++ % ROUND));
        sent[connection] = new PendingCall(round, nanos, call);
        String todo = "todo" + round;
        String done = "done" + round;
        String element = String.valueOf(call.element);
        return switch (call.kind) {
            case PUSH -> Command.of("RPUSH", todo, element);
            case PUSH_BOTH -> transaction(Command.of("RPUSH", todo, element), Command.of("RPUSH", done, element));
            case POP -> Command.of("LPOP", todo);
            case POP_DONE -> Command.of("LPOP", done);
            case WAIT_AND_MOVE -> Command.of("BLMOVE", todo, done, "LEFT", "RIGHT", "0.3");
            case WAIT_AND_POP -> Command.of("BLPOP", done, "0.3");
            case PUT_BACK -> throw new AssertionError();
        };
    }

    private static Command transaction(Command first, Command second) {
        ClientTransaction transaction = new ClientTransaction();
        transaction.add(Caller.NONE, first);
        transaction.add(Caller.NONE, second);
        return transaction.command(TransactionCommands.TRANSACTION);
    }

    @Override
    public void answered(int connection, Command command, String answer, long nanos) {
        if (answer != null && answer.startsWith("ERR ")) {
            sent[connection] = null; // Not all members support the command yet.
        } else {
            end(connection, nanos, answer == null || answer.isEmpty() ? NIL : answer);
        }
    }

    @Override
    public void unanswered(int connection, Command command) {
        end(connection, Long.MAX_VALUE, null);
    }

    private void end(int connection, long returned, String output) {
        PendingCall ended = sent[connection];
        sent[connection] = null;
        if (ended == null) {
            return;
        }
        List<Operation<ListCall, String>> round = rounds.get(ended.round);
        round.add(new Operation<>(ended.called, returned, ended.call, output));
        if (ended.call.kind == ListOperation.WAIT_AND_POP && output == null) {
            round.add(new Operation<>(
                    ended.called, returned, new ListCall(ListOperation.PUT_BACK, ended.call.element), null));
        }
    }

    @Override
    public void finish() {
        isFinished = true;
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            end(connection, Long.MAX_VALUE, null);
        }
        for (List<Operation<ListCall, String>> round : rounds) {
            assertEquals(
                    Verdict.LINEARIZABLE,
                    Linearizability.check(round, new TwoListsModel(), Long.MAX_VALUE),
                    () -> "not linearizable: " + round);
        }
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    private static final class TwoListsModel implements Model<ListsState, ListCall, String> {
        @Override
        public ListsState initial() {
            return new ListsState("", "", " ".repeat(ROUND));
        }

        @Override
        public ListsState step(ListsState lists, ListCall call, String output) {
            ListsState next = next(lists, call, output);
            // An unanswered call need not take effect at all. Exploring unanswered calls that change nothing would take
            // minutes.
            return output == null && lists.equals(next) ? null : next;
        }

        private static ListsState next(ListsState lists, ListCall call, String output) {
            String todo = lists.todo;
            String done = lists.done;
            return switch (call.kind) {
                case PUSH -> replying("" + (todo.length() + 1), output, lists.with(todo + call.element, done));
                case PUSH_BOTH -> lists.with(todo + call.element, done + call.element);
                case POP -> replying(first(todo), output, lists.with(rest(todo), done));
                case POP_DONE -> replying(first(done), output, lists.with(todo, rest(done)));
                case WAIT_AND_POP -> popped(lists, call, output);
                case PUT_BACK -> lists.with(todo, lists.heldBy(call) + done).holding(call, ' ');
                case WAIT_AND_MOVE ->
                    replying(first(todo), output, lists.with(rest(todo), todo.isEmpty() ? done : done + first(todo)));
            };
        }

        /**
         * Models a blocking pop without checking the element, because the simulation does not report the content of an
         * array reply.
         */
        private static ListsState popped(ListsState lists, ListCall call, String output) {
            ListsState next = lists.with(lists.todo, rest(lists.done));
            if (output == null) {
                return lists.done.isEmpty() ? next : next.holding(call, lists.done.charAt(0));
            }
            return output.equals(NIL) == lists.done.isEmpty() ? next : null;
        }

        private static ListsState replying(String expected, String output, ListsState next) {
            return output == null || output.equals(expected) ? next : null;
        }

        private static String first(String list) {
            return list.isEmpty() ? NIL : list.substring(0, 1);
        }

        private static String rest(String list) {
            return list.isEmpty() ? "" : list.substring(1);
        }
    }
}
