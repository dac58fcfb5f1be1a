package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.transactions.Transaction;
import dev.huck.example.clone.transactions.Transactions;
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
 * Clients in a storm that push to two lists, move between them, wait and pop, and check that what they were told is linearizable.
 * Every few calls they go on to other lists, which keeps the search short.
 */
final class ListClients implements StormProgram {
    private static final int CONNECTIONS = 3;
    private static final int ROUND = 12;
    private static final String NIL = "nil";

    private enum Kind {
        PUSH,
        /** To both lists, in a transaction. */
        PUSH_BOTH,
        POP,
        POP_DONE,
        WAIT_AND_MOVE,
        WAIT_AND_POP
    }

    private record Call(Kind kind, char element) {}

    private record Sent(int round, long called, Call call) {}

    /** One letter for each element. */
    private record Lists(String todo, String done) {}

    private final RandomGenerator random;
    private final Sent[] sent = new Sent[CONNECTIONS];
    private final List<List<Operation<Call, String>>> rounds = new ArrayList<>();
    private int calls;
    private boolean isFinished;

    ListClients(RandomGenerator random) {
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
        Call call = new Call(Kind.values()[random.nextInt(Kind.values().length)], (char) ('a' + calls++ % ROUND));
        sent[connection] = new Sent(round, nanos, call);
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
        };
    }

    private static Command transaction(Command first, Command second) {
        Transaction transaction = new Transaction();
        transaction.add(Caller.NONE, first);
        transaction.add(Caller.NONE, second);
        return transaction.command(Transactions.TRANSACTION);
    }

    @Override
    public void answered(int connection, Command command, String answer, long nanos) {
        if (answer != null && answer.startsWith("ERR ")) {
            sent[connection] = null; // Not all members know the command yet.
        } else {
            end(connection, nanos, answer == null || answer.isEmpty() ? NIL : answer);
        }
    }

    @Override
    public void unanswered(int connection, Command command) {
        end(connection, Long.MAX_VALUE, null);
    }

    private void end(int connection, long returned, String output) {
        Sent ended = sent[connection];
        sent[connection] = null;
        if (ended != null) {
            rounds.get(ended.round).add(new Operation<>(ended.called, returned, ended.call, output));
        }
    }

    @Override
    public void finish() {
        isFinished = true;
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            end(connection, Long.MAX_VALUE, null);
        }
        for (List<Operation<Call, String>> round : rounds) {
            assertEquals(
                    Verdict.LINEARIZABLE,
                    Linearizability.check(round, new TwoLists(), Long.MAX_VALUE),
                    () -> "not linearizable: " + round);
        }
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    private static final class TwoLists implements Model<Lists, Call, String> {
        @Override
        public Lists initial() {
            return new Lists("", "");
        }

        @Override
        public Lists step(Lists lists, Call call, String output) {
            String todo = lists.todo;
            String done = lists.done;
            return switch (call.kind) {
                case PUSH -> replying("" + (todo.length() + 1), output, new Lists(todo + call.element, done));
                case PUSH_BOTH -> new Lists(todo + call.element, done + call.element);
                case POP -> replying(first(todo), output, new Lists(rest(todo), done));
                case POP_DONE -> replying(first(done), output, new Lists(todo, rest(done)));
                // A storm does not show what is in an array.
                case WAIT_AND_POP ->
                    output == null || output.equals(NIL) == done.isEmpty() ? new Lists(todo, rest(done)) : null;
                case WAIT_AND_MOVE ->
                    replying(first(todo), output, new Lists(rest(todo), todo.isEmpty() ? done : done + first(todo)));
            };
        }

        private static Lists replying(String expected, String output, Lists next) {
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
