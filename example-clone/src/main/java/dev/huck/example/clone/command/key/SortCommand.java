package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.set.IntegerSets;
import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.command.support.ReplyHelpers;
import dev.huck.example.clone.command.zset.SortedSetCommands;
import dev.huck.example.clone.command.zset.SortedSetValue;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code SORT}, which orders the elements of a collection by their own values or by the values of other keys. */
public final class SortCommand {
    private static final String[] SYNTAX = {
        "key",
        "[BY pattern]",
        "[LIMIT offset count]",
        "[GET pattern ...]",
        "[ASC|DESC]",
        "[ALPHA]",
        "[STORE destination]"
    };
    /**
     * The key specifications of {@code BY} and {@code GET}. These keys depend on the elements, so the user needs
     * permission to read all keys.
     */
    private static final KeySpec[] PATTERN_KEY_SPECS = {
        KeySpec.after("BY", 2, 0, 0).access("RO", "access", "not_key", "incomplete"),
        KeySpec.after("GET", 2, 0, 0).access("RO", "access", "not_key", "incomplete")
    };

    private static final byte[] EMPTY = {};

    private final Database database;
    private final ReadyKeys readyKeys;

    public SortCommand(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@set", "@sortedset", "@list");
        table.write(
                "sort",
                atLeast(1),
                this::sort,
                spec -> spec.keys(
                                KeySpec.at(1).access("RO", "access"),
                                PATTERN_KEY_SPECS[0],
                                PATTERN_KEY_SPECS[1],
                                KeySpec.after("STORE", -2, 0, 0).access("OW", "update"))
                        .flags("denyoom", "movablekeys")
                        .categories("@dangerous")
                        .check(command -> SortOptions.of(command, true))
                        .help("Returns or stores the elements of a list, set or sorted set in order.", SYNTAX));
        table.read(
                "sort_ro",
                atLeast(1),
                this::read,
                spec -> spec.keys(KeySpec.at(1).access("RO", "access"), PATTERN_KEY_SPECS[0], PATTERN_KEY_SPECS[1])
                        .flags("movablekeys")
                        .categories("@dangerous")
                        .check(command -> SortOptions.of(command, false))
                        .help(
                                "Returns the elements of a list, set or sorted set in order.",
                                Arrays.copyOf(SYNTAX, SYNTAX.length - 1)));
    }

    /** The parsed options of {@code SORT}. Of conflicting options, the last one wins. */
    private static final class SortOptions {
        private boolean descends;
        private boolean isText;
        private boolean repeatsBy;
        private long offset;
        private long count = -1;
        private @Nullable SortPattern by;
        private final List<SortPattern> get = new ArrayList<>();
        private byte @Nullable [] store;

        static SortOptions of(Command command, boolean mayStore) {
            SortOptions options = new SortOptions();
            int at = 1;
            while (at < command.count()) {
                int left = command.count() - at - 1;
                if (command.is(at, "asc") || command.is(at, "desc")) {
                    options.descends = command.is(at, "desc");
                } else if (command.is(at, "alpha")) {
                    options.isText = true;
                } else if (command.is(at, "limit") && left >= 2) {
                    options.offset = command.integer(++at);
                    options.count = command.integer(++at);
                } else if (command.is(at, "by") && left >= 1) {
                    options.repeatsBy = options.by != null;
                    options.by = new SortPattern(command.bytes(++at));
                } else if (command.is(at, "get") && left >= 1) {
                    options.get.add(new SortPattern(command.bytes(++at)));
                } else if (mayStore && command.is(at, "store") && left >= 1) {
                    options.store = command.bytes(++at);
                } else {
                    throw CommandException.syntax();
                }
                at++;
            }
            return options;
        }

        /** Whether sorting is skipped, because the {@code BY} pattern gives all elements the same weight. */
        boolean keepsOrder() {
            return by != null && !by.hasWildcard();
        }

        /** Whether Redis may understand the patterns differently. */
        boolean hasUnusualPatterns() {
            return repeatsBy || (by != null && by.hasZeroByte()) || get.stream().anyMatch(SortPattern::hasZeroByte);
        }

        <T> List<T> limited(List<T> all) {
            long from = Math.min(Math.max(offset, 0), all.size());
            long to = count < 0 ? all.size() : Math.min(from + Math.min(count, all.size()), all.size());
            return all.subList((int) from, (int) to);
        }
    }

    /**
     * An element with its sort key.
     *
     * @param text the sort key as text; null if the {@code BY} key does not exist
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record SortItem(byte[] element, byte @Nullable [] text, double number) {
        static final Comparator<SortItem> BY_NUMBER =
                Comparator.comparingDouble(SortItem::number).thenComparing(SortItem::element, Arrays::compareUnsigned);
        static final Comparator<SortItem> BY_TEXT =
                Comparator.comparing(SortItem::text, Comparator.nullsFirst(Arrays::compareUnsigned));
    }

    private void read(ReadContext context, Command command, Reply reply) {
        SortOptions options = SortOptions.of(command, false);
        List<byte[]> sorted = sorted(context, command.bytes(0), options);
        reply.array(sorted.size() * Math.max(1, options.get.size()));
        sorted.forEach(element -> results(context, element, options, result -> ReplyHelpers.bulkOrNil(reply, result)));
    }

    private void sort(WriteContext context, Command command, Reply reply) {
        SortOptions options = SortOptions.of(command, true);
        List<byte[]> sorted = sorted(context, command.bytes(0), options);
        // The reply counts toward the memory limit too, because every node caches the reply for a client session.
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        List<byte @Nullable []> found = new ArrayList<>();
        sorted.forEach(element -> results(context, element, options, result -> {
            allocations.add(result == null ? 0 : result.length);
            found.add(result);
        }));
        if (options.store == null) {
            reply.array(found.size());
            found.forEach(result -> ReplyHelpers.bulkOrNil(reply, result));
            return;
        }
        allocations.checkGrowth();
        if (options.hasUnusualPatterns()) {
            database.effects().sendResult();
        }
        ListValue list = database.newList();
        found.forEach(result -> list.push(result == null ? EMPTY : result, false));
        int size = found.size();
        if (size == 0) {
            database.remove(context, options.store);
        } else {
            StoredValue value = new StoredValue(StoredValue.DataType.LIST, ExpiryIndex.NONE, list.content());
            database.set(context, options.store, value);
            readyKeys.markReady(context, options.store, StoredValue.DataType.LIST);
        }
        reply.integer(size);
    }

    /** Passes on the results for one element: the values of the {@code GET} patterns, or else the element itself. */
    private void results(
            ReadContext context, byte[] element, SortOptions options, Consumer<byte @Nullable []> results) {
        options.get.forEach(pattern -> results.accept(pattern.find(database, context, element)));
        if (options.get.isEmpty()) {
            results.accept(element);
        }
    }

    private List<byte[]> sorted(ReadContext context, byte[] key, SortOptions options) {
        StoredValue value = database.find(context, key);
        List<byte[]> elements = value == null ? List.of() : elements(value);
        // Redis reads a set of integers in numeric order, but stores a set in byte order if it has nothing to sort by.
        boolean storesUnsorted = options.keepsOrder() && options.store != null;
        if (value != null && value.kind() == StoredValue.DataType.SET && !storesUnsorted) {
            elements = IntegerSets.inReplyOrder(context, elements);
        }
        if (options.keepsOrder()) {
            if (options.descends) {
                elements = new ArrayList<>(elements);
                Collections.reverse(elements);
            }
            return options.limited(elements);
        }
        List<SortItem> items = new ArrayList<>(elements.size());
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (byte[] element : elements) {
            byte[] by = options.by == null ? element : options.by.find(database, context, element);
            allocations.add(by == null || options.by == null ? 0 : by.length);
            items.add(new SortItem(element, by, options.isText || by == null ? 0 : number(context, by)));
        }
        Comparator<SortItem> order = options.isText ? SortItem.BY_TEXT : SortItem.BY_NUMBER;
        items.sort(options.descends ? order.reversed() : order);
        if (options.store != null && database.effects().isRecording() && !isRepeatable(items, options)) {
            database.effects().sendResult();
        }
        return options.limited(items).stream().map(SortItem::element).toList();
    }

    /** Redis leaves the order of elements with the same text undefined, and not every server parses every number. */
    private static boolean isRepeatable(List<SortItem> sorted, SortOptions options) {
        if (!options.isText) {
            return sorted.stream()
                    .noneMatch(item -> (item.number != 0 && Math.abs(item.number) < Double.MIN_NORMAL)
                            || (item.text != null && LongDouble.isHexadecimal(ByteBuffer.wrap(item.text))));
        }
        return IntStream.range(1, sorted.size())
                .noneMatch(i -> Arrays.equals(sorted.get(i - 1).text, sorted.get(i).text)
                        && !Arrays.equals(sorted.get(i - 1).element, sorted.get(i).element));
    }

    /** Returns the elements of a collection in their stored order. */
    private List<byte[]> elements(StoredValue value) {
        return switch (value.kind()) {
            case LIST -> database.list(value).elements(IndexRange.ALL);
            case SET -> members(database.fields(value, StoredValue.DataType.SET));
            case ZSET -> {
                SortedSetValue members = SortedSetCommands.of(database, value);
                yield members.members(new IndexRange(0, members.size())).stream()
                        .map(SortedSetValue.ScoredMember::name)
                        .toList();
            }
            default -> throw StoredValue.wrongType();
        };
    }

    private List<byte[]> members(CollectionFieldMap set) {
        List<byte[]> members = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        set.visit(EMPTY, (member, marked, bytes, offset, length) -> members.add(allocations.add(member)));
        return members;
    }

    /**
     * Parses a sort key. In Redis 7.0, leading spaces are skipped, a zero byte ends the number, and an empty string is
     * 0.
     */
    private static double number(ReadContext context, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        int end = text.indexOf(0);
        String number = end < 0 ? text : text.substring(0, end);
        double value = !CommandVersionGate.isBeforeRedis74(context)
                ? LongDouble.toDouble(text, true)
                : number.isEmpty() ? 0 : LongDouble.toDouble(number.stripLeading(), true);
        if (Double.isNaN(value)) {
            throw new CommandException("ERR One or more scores can't be converted into double");
        }
        return value + 0.0; // Adding 0.0 turns negative zero into zero.
    }
}
