package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class CommandTableTest {
    private final List<String> calls = new ArrayList<>();

    private final Applier applier = new Applier() {
        @Override
        public <R> void write(Mutation<R> mutate, Responder<R> respond) {
            calls.add("write, free form");
        }

        @Override
        public void write(WriteHandler handler, Command command) {
            calls.add("write " + command.name());
        }

        @Override
        public <R> void read(Query<R> query, Responder<R> respond) {
            calls.add("read, free form");
        }

        @Override
        public void read(ReadHandler handler, Command command) {
            calls.add("read " + command.name());
        }

        @Override
        public void reply(Consumer<Reply> respond) {
            calls.add("reply");
        }

        @Override
        public void writeOrWait(WriteHandler handler, Command command) {
            write(handler, command);
        }

        @Override
        public void replace(Command other) {
            throw new IllegalStateException("allowed only while a command is being routed");
        }

        @Override
        public void prepare(Callable<Command> work) {
            throw new IllegalStateException("allowed only while a command is being routed");
        }

        @Override
        public Caller caller() {
            return Caller.NONE;
        }
    };

    private final CommandTable table = CommandTable.builder()
            .write("put", Arity.arity(2), (context, command, reply) -> reply.ok())
            .read("get", Arity.arity(1), (context, command, reply) -> reply.nil())
            .local("about", Arity.arity(0, 1), (command, reply) -> reply.ok(), UnaryOperator.identity())
            .build();

    @Test
    void tableDispatchesEachCommandToTheMatchingApplierMethod() {
        table.dispatch(applier, Command.of("PUT", "a", "b"));
        table.dispatch(applier, Command.of("get", "a"));
        table.dispatch(applier, Command.of("about"));
        assertEquals(List.of("write put", "read get", "reply"), calls);
    }

    @Test
    void wrongNumberOfArgumentsGivesTheRedisErrorMessage() {
        CommandException refused =
                assertThrows(CommandException.class, () -> table.dispatch(applier, Command.of("PUT", "a")));
        assertEquals("ERR wrong number of arguments for 'put' command", refused.getMessage());
        assertEquals(List.of(), calls);
    }

    @Test
    void unknownCommandGivesTheRedisErrorMessage() {
        CommandException refused =
                assertThrows(CommandException.class, () -> table.dispatch(applier, Command.of("Nope", "a", "b")));
        assertEquals("ERR unknown command 'Nope', with args beginning with: 'a' 'b' ", refused.getMessage());
    }

    @Test
    void unknownCommandErrorTruncatesNameAndArgumentsAsRedisDoes() {
        String[] words = new String[50];
        Arrays.setAll(words, i -> "arg" + i);
        assertEquals(
                "ERR unknown command '" + "n".repeat(128) + "', with args beginning with: 'arg0' 'arg1' 'arg2' 'arg3'"
                        + " 'arg4' 'arg5' 'arg6' 'arg7' 'arg8' 'arg9' 'arg10' 'arg11' 'arg12' 'arg13' 'arg14' 'arg15'"
                        + " 'arg16' 'ar' ",
                CommandException.unknown(Command.of("n".repeat(200), (Object[]) words))
                        .getMessage());
    }

    @Test
    void errorMessageOmitsACharacterSplitByTruncation() {
        assertEquals(
                "ERR unknown command 'x', with args beginning with: 'a" + "\u00e4".repeat(63) + "' ",
                CommandException.unknown(Command.of("x", "a" + "\u00e4".repeat(100), "b"))
                        .getMessage());
    }

    @Test
    void commandNameCanBeDeclaredOnlyOnce() {
        CommandTable.Builder builder =
                CommandTable.builder().read("a", Arity.arity(0), (context, command, reply) -> {});
        assertThrows(
                IllegalArgumentException.class,
                () -> builder.read("a", Arity.arity(1), (context, command, reply) -> {}));
    }

    @Test
    void arityIsReportedInRedisFormat() {
        assertEquals(2, Arity.arity(1).redis());
        assertEquals(-2, Arity.atLeast(1).redis());
        assertEquals(-1, Arity.arity(0, 1).redis());
    }
}
