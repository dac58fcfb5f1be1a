package dev.huck.example.clone;

import java.util.random.RandomGenerator;

/**
 * Generates random stream commands. The declared syntax is not enough for these, because they must refer to existing
 * IDs, groups and consumers.
 */
final class StreamCommandGenerator {
    private static final String GREATEST = "18446744073709551615";
    private static final String[] ODD_IDS = {
        "0",
        "0-0",
        "0-*",
        "x",
        "1-",
        "-1",
        "1-2-3",
        "+",
        "-",
        "$",
        ">",
        "+07",
        "1--0",
        GREATEST + "0",
        GREATEST + "-" + GREATEST
    };
    /** A duration in milliseconds that is longer than any test. */
    private static final long LONG_AGO = 100_000_000;

    private static final long FUTURE = 9_000_000_000_000L;

    private final RandomGenerator random;
    private final boolean mayDependOnClock;
    /** The approximate highest ID, near which new IDs are generated. */
    private long top = 10;

    /**
     * Creates a generator of stream commands.
     *
     * @param mayDependOnClock whether the results of the commands may depend on the clock
     */
    StreamCommandGenerator(RandomGenerator random, boolean mayDependOnClock) {
        this.random = random;
        this.mayDependOnClock = mayDependOnClock;
    }

    /** Returns a random stream command as space-separated words. */
    String next() {
        String key = key();
        String group = key + " " + group();
        String consumer = group + " " + consumer();
        return switch (random.nextInt(38)) {
            case 0, 1, 2, 3, 4, 5, 6 ->
                "xadd " + key + maybe(8, "NOMKSTREAM") + maybe(8, trim()) + " " + newId() + " f v" + maybe(2, "g 1");
            case 7 -> "xtrim " + key + " " + trim();
            case 8 -> any("xdel " + key + ids(), "xdelex " + key + policy() + countedIds());
            case 9 -> "xrange " + key + " " + bound("-") + " " + bound("+") + count();
            case 10 -> "xrevrange " + key + " " + bound("+") + " " + bound("-") + count();
            case 11 -> "xread" + count() + block() + streams(any("$", "+"));
            case 12, 13, 14, 15 ->
                "xreadgroup GROUP " + group() + " " + consumer() + count() + block() + maybe(3, "CLAIM " + idle())
                        + maybe(8, "NOACK") + streams(">");
            case 16 -> any("xack " + group + ids(), "xackdel " + group + policy() + countedIds());
            case 17 -> "xpending " + group + pendingRange();
            case 18 -> "xpending " + group;
            case 19, 20 -> "xclaim " + consumer + " " + idle() + ids() + claimOptions();
            case 21 -> "xautoclaim " + consumer + " " + idle() + " " + bound("-") + count() + maybe(3, "JUSTID");
            case 22, 23 -> "xgroup CREATE " + group + " " + any("$", "0", id()) + maybe(2, "MKSTREAM") + read();
            case 24 -> "xgroup SETID " + group + " " + any("$", "0", "-", id(), id()) + read();
            case 25 -> "xgroup " + any("DESTROY " + group, "CREATECONSUMER " + consumer, "DELCONSUMER " + consumer);
            case 26, 27 -> "xinfo " + any("GROUPS " + key, "GROUPS " + key, "CONSUMERS " + group);
            case 28, 29 -> "xinfo STREAM " + key + maybe(2, "FULL" + count());
            case 30 ->
                "xsetid " + key + " " + any(id(), top + "-5") + maybe(3, "ENTRIESADDED " + any("0", "40", "-1"))
                        + maybe(3, "MAXDELETEDID " + id());
            case 31, 32 ->
                "xnack " + group + " " + any("SILENT", "FAIL", "FAIL", "FATAL", "LOUD") + countedIds()
                        + maybe(5, "RETRYCOUNT " + any("0", "7", "-1")) + maybe(2, "FORCE");
            case 33, 34, 35, 36 -> idempotent();
            default ->
                random.nextInt(3) > 0
                        ? "xlen " + key
                        : any("del " + key, "rename " + key + " " + key(), "copy " + key + " " + key() + " REPLACE");
        };
    }

    /** These commands have their own streams, whose IDs are in the future. So {@code *} does not depend on the clock, and nothing expires. */
    private String idempotent() {
        String key = any("once0", "once0", "once1");
        String producer = any("p", "q");
        String id = producer + " i" + random.nextInt(6);
        return switch (random.nextInt(16)) {
            case 0, 1 -> "xadd " + key + " " + FUTURE + "-* f v";
            case 2, 3 -> "xinfo STREAM " + key;
            case 4 ->
                "xcfgset " + key + maybe(3, "IDMP-DURATION " + any("100", "200", "0"))
                        + maybe(2, "IDMP-MAXSIZE " + any("2", "2", "100", "10001"));
            case 5, 6 -> "xidmprecord " + key + " " + id + " " + FUTURE + "-" + random.nextInt(8);
            case 7 -> any("xlen once0", "del " + key, "copy once0 once1 REPLACE", "rename once1 once0");
            default ->
                "xadd " + key + " NOMKSTREAM " + any("IDMP " + id, "IDMPAUTO " + producer)
                        + maybe(6, "MAXLEN " + any("0", "3")) + " " + (random.nextInt(20) == 0 ? "1" : "*") + " "
                        + any("f v", "f w", "f v g 1", "g 1 f v");
        };
    }

    private String key() {
        return random.nextInt(30) == 0 ? any("list0", "none") : "stream" + random.nextInt(2);
    }

    private String group() {
        return any("g", "g", "g", "gg");
    }

    private String consumer() {
        return any("c", "cc", "d");
    }

    private String newId() {
        top += random.nextInt(2);
        if (mayDependOnClock && random.nextInt(10) == 0) {
            return "*";
        }
        return random.nextInt(20) == 0 ? id() : top + any("-*", "-*", "-*", "-1", "");
    }

    private String id() {
        if (random.nextInt(40) == 0) {
            return any(ODD_IDS);
        }
        return Math.max(0, top - random.nextInt(8)) + any("", "-0", "-0", "-1");
    }

    private String ids() {
        return " " + id() + maybe(2, id()) + maybe(2, id());
    }

    private String countedIds() {
        return " IDS " + any("1 " + id(), "3 " + id() + " " + id() + " " + id());
    }

    private String policy() {
        return maybe(2, any("KEEPREF", "DELREF", "ACKED", "ACKED"));
    }

    private String bound(String end) {
        return any(end, end, id(), "(" + id());
    }

    private String trim() {
        String how = any("", "", "= ", "~ ", "~ ");
        return any("MAXLEN " + how + any("0", "3", "10", "30", "30", "-1"), "MINID " + how + id())
                + maybe(how.startsWith("~") ? 2 : 20, "LIMIT " + any("0", "2", "20", "-1"))
                + policy();
    }

    private String count() {
        return maybe(2, "COUNT " + any("1", "1", "2", "2", "5", "0", "-1"));
    }

    /** The {@code BLOCK} option is rare, because Redis takes up to a tenth of a second to notice a timeout. */
    private String block() {
        return maybe(200, "BLOCK 1");
    }

    private String streams(String newer) {
        String id = any(newer, newer, "0", id());
        return " STREAMS " + key() + (random.nextInt(4) == 0 ? " " + key() + " " + any(newer, id()) : "") + " " + id;
    }

    private String idle() {
        return any("0", "0", "0", "-1", "" + LONG_AGO, mayDependOnClock ? "3" : "0");
    }

    private String pendingRange() {
        return maybe(3, "IDLE " + idle()) + " " + bound("-") + " " + bound("+") + " " + any("10", "10", "2", "0", "-1")
                + maybe(3, consumer());
    }

    private String claimOptions() {
        return maybe(4, any("IDLE " + 2 * LONG_AGO, "TIME 1000", "TIME 9000000000000", "IDLE x"))
                + maybe(4, "RETRYCOUNT " + any("0", "7", "-1"))
                + maybe(3, "FORCE")
                + maybe(3, "JUSTID")
                + maybe(8, "LASTID " + id());
    }

    private String read() {
        return maybe(4, "ENTRIESREAD " + any("0", "3", "-1", "-2"));
    }

    /** Returns the words with a probability of one in {@code times}, and otherwise an empty string. */
    private String maybe(int times, String words) {
        return random.nextInt(times) == 0 ? " " + words : "";
    }

    private String any(String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
