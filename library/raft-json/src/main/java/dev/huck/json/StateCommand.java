package dev.huck.json;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** {@code HUCK.STATE}: shows an administrator the raw state of a typed service, page by page. */
final class StateCommand {
    static final String NAME = "huck.state";

    static final int CELL_BYTES = 256;
    static final int OPENED_BYTES = 256 << 10;

    /** A page ends early once the stored rows and their cells have this size. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The command lacks the flag {@code readonly}, with which all users who have {@code +@read} could run it. */
    private static final CommandSpec SPEC = CommandSpec.of(NAME, Arity.arity(0, 7), "admin")
            .check(StateCommand::check)
            .help(
                    "Lists the parts of the service's raw state, or returns a page or one row of a part.",
                    "[part [KEY key|PREFIX prefix] [AFTER cursor] [COUNT count] [OPEN id [OFFSET offset]]]");

    private static final Command TOO_LONG = Command.of(NAME, 1, 2, 3, 4, 5, 6, 7, 8);

    private final ServiceInterface service;
    private final ServiceExecutor executor;
    private final Supplier<Optional<JsonStateCodec>> jsonCodec;
    private final Supplier<ServiceSchema> describe;

    /** Null until a table is shown. */
    private volatile @Nullable ServiceSchema schema;

    StateCommand(
            ServiceInterface service,
            ServiceExecutor executor,
            Supplier<Optional<JsonStateCodec>> jsonCodec,
            Supplier<ServiceSchema> describe) {
        this.service = service;
        this.executor = executor;
        this.jsonCodec = jsonCodec;
        this.describe = describe;
    }

    private static void check(Command command) {
        if (command.count() > 0) {
            var unused = StateQuery.of(command);
        }
    }

    void declare(CommandTable.Builder table) {
        table.read(NAME, SPEC.arity(), this::readLive, spec -> SPEC);
    }

    /** Rows are read on another thread if the state can be captured. The replica's own records can't be. */
    void dispatch(Applier applier, Command command) {
        SPEC.accept(command);
        requireCheckedRight(applier.caller());
        if (!executor.isTransactional() || command.count() == 0 || ReplicaParts.includes(command.string(0))) {
            applier.read(this::readLive, command);
            return;
        }
        applier.read(
                new ReadHandler.Concurrent() {
                    @Override
                    public void run(ReadContext context, Command same, Reply reply) {
                        readLive(context, same, reply);
                    }

                    @Override
                    public Captured capture() {
                        return captureParts();
                    }
                },
                command);
    }

    /**
     * Behind a wrapper whose own table lacks this command, the node does not know that the command is for administrators. It then does
     * not know the arity either.
     */
    private static void requireCheckedRight(Caller caller) {
        if (caller.limitedUser() != null && caller.refusal(TOO_LONG) == null) {
            throw new CommandException(
                    "NOPERM the service's wrapper does not declare 'huck.state', so it needs a user with all rights");
        }
    }

    private void readLive(ReadContext context, Command command, Reply reply) {
        TableState tables = executor.tables();
        TimerQueue.View timers = executor.timers().queue().view();
        List<StatePart> parts;
        if (tables != null && tables.isTransactional()) {
            parts = partsOf(tables, UnaryOperator.identity(), tables.service(), timers);
        } else {
            parts = new ArrayList<>();
            jsonCodec.get().ifPresent(codec -> parts.add(FieldsPart.of(codec, tables)));
            parts.add(new TimersPart(service, timers));
        }
        parts.addAll(ReplicaParts.of(service, context));
        answer(parts, context, command, reply);
    }

    private ReadHandler.Captured captureParts() {
        TableState tables = Objects.requireNonNull(executor.tables());
        CapturedState state = tables.capture();
        List<StatePart> parts = partsOf(tables, state::captureOf, state.copyService(), state.timers());
        return new ReadHandler.Captured() {
            @Override
            public void run(ReadContext context, Command command, Reply reply) {
                answer(parts, context, command, reply);
            }

            @Override
            public void discard() {
                state.release();
            }
        };
    }

    /** @param stores returns the version of a table or index that is to be read */
    private List<StatePart> partsOf(
            TableState tables, UnaryOperator<TreeStore> stores, Object fields, TimerQueue.View timers) {
        List<StatePart> parts = new ArrayList<>();
        tables.fields().tables().forEach((field, table) -> {
            if (tables.isInUse(field)) {
                TablePart rows = new TablePart(field, stores.apply(table), null, this::schema, tables.version());
                parts.add(rows);
                tables.fields().indexes().forEach((indexField, index) -> {
                    if (index.table() == table && tables.isInUse(indexField)) {
                        parts.add(new TablePart(indexField, stores.apply(index), rows, this::schema, tables.version()));
                    }
                });
            }
        });
        parts.add(FieldsPart.of(tables, fields));
        parts.add(new TimersPart(service, timers));
        return parts;
    }

    private ServiceSchema schema() {
        ServiceSchema known = schema;
        if (known == null) {
            known = describe.get();
            schema = known;
        }
        return known;
    }

    private void answer(List<StatePart> parts, ReadContext context, Command command, Reply reply) {
        Object answer;
        if (command.count() == 0) {
            answer = parts.stream().map(StateCommand::summaryOf).toList();
        } else {
            StateQuery query = StateQuery.of(command);
            StatePart part = find(parts, query.part());
            answer = query.id() == null ? page(part, query, context) : open(part, query.id(), query.offset(), context);
        }
        executor.requireIntactTrees();
        reply.value(answer);
    }

    private static StatePart find(List<StatePart> parts, String name) {
        return parts.stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException("ERR the state has no such part; HUCK.STATE lists the parts"));
    }

    private static Map<String, Object> summaryOf(StatePart part) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", part.name());
        fields.putAll(part.summary());
        return fields;
    }

    private static Map<String, Object> page(StatePart part, StateQuery query, ReadContext context) {
        if (query.key() != null && !part.hasKeys()) {
            throw new CommandException("ERR only a table or an index can be searched");
        }
        List<List<String>> rows = new ArrayList<>();
        Iterator<StatePart.Row> found = part.rows(query, context);
        String cursor = "";
        for (long bytes = 0; rows.size() < query.count() && bytes < PAGE_BYTES && found.hasNext(); ) {
            StatePart.Row row = found.next();
            List<String> texts = new ArrayList<>(List.of(row.id()));
            row.cells().forEach(cell -> texts.add(cut(cell)));
            rows.add(texts);
            cursor = row.cursor();
            bytes += row.bytes() + texts.stream().mapToLong(String::length).sum();
        }
        Map<String, Object> page = summaryOf(part);
        page.put("columns", part.columns());
        page.put("rows", rows);
        page.put("next", found.hasNext() ? cursor : "");
        return page;
    }

    /** One value that can't be written does not hide the others. Opening its row tells the reason. */
    private static String cut(StatePart.Json cell) {
        try {
            JsonExcerpt start = JsonExcerpt.of(cell, 0, CELL_BYTES);
            return start.end() == 0 ? start.text() : start.text() + "…";
        } catch (IOException e) {
            return "…";
        }
    }

    private static @Nullable Map<String, Object> open(StatePart part, String id, long offset, ReadContext context) {
        StatePart.Json row = part.open(id, context);
        if (row == null) {
            return null;
        }
        JsonExcerpt excerpt;
        try {
            excerpt = JsonExcerpt.of(row, offset, OPENED_BYTES);
        } catch (IOException e) {
            // An IOException would count as a failure of the node.
            throw new CommandException("ERR the row can't be written as JSON: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("json", excerpt.text());
        fields.put("next", excerpt.end());
        return fields;
    }
}
