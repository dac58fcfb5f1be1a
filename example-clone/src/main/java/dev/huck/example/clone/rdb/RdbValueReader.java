package dev.huck.example.clone.rdb;

import dev.huck.example.clone.rdb.LegacyRdbEncodings.Intset;
import dev.huck.example.clone.rdb.LegacyRdbEncodings.Ziplist;
import dev.huck.example.clone.rdb.LegacyRdbEncodings.Zipmap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reads a value in any RDB encoding of Redis 2.6 to 8.10 or of Valkey, and passes it to a sink element by element. */
final class RdbValueReader {
    /** A quicklist node is either one large element or a listpack. */
    private static final int PLAIN_NODE = 1;

    private static final int PACKED_NODE = 2;

    private static final Pattern DECIMAL = Pattern.compile("[-+]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?+\\d++)?+");
    private static final String MODULE_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private final RdbInput in;
    private final RdbValueSink sink;
    private final int version;
    private final HashTemplateReader templates;

    /** Reads one element or one pair of a collection. */
    private interface ElementReader {
        void read() throws IOException;
    }

    RdbValueReader(RdbInput in, RdbValueSink sink, int version) {
        this.in = in;
        this.version = version;
        this.sink = sink;
        templates = new HashTemplateReader(in);
    }

    /** Reads a hash template, to which later values may refer. */
    void readTemplate() throws IOException {
        templates.readTemplate();
    }

    void read(int type) throws IOException {
        // Valkey 9.0 has no such types either, but a logged RESTORE of its format must keep its result.
        if (version == RdbVersion.VALKEY_9_2 && type >= RdbType.VALKEY_PATH_HASH) {
            throw type == RdbType.VALKEY_PATH_HASH
                    ? RdbException.unsupported("a path hash: delete the key at the source, or store it as hashes")
                    : unknownType(type);
        }
        switch (type) {
            case RdbType.STRING -> sink.string(string());
            case RdbType.LIST -> repeat(() -> sink.element(string()));
            case RdbType.LIST_ZIPLIST -> list(new Ziplist(in.string()));
            case RdbType.LIST_OF_ZIPLISTS -> repeat(() -> list(new Ziplist(in.string())));
            case RdbType.LIST_OF_LISTPACKS -> repeat(this::node);
            case RdbType.SET -> repeat(() -> sink.member(string()));
            case RdbType.SET_INTSET -> set(new Intset(in.string()));
            case RdbType.SET_LISTPACK -> set(new Listpack(in.string()));
            case RdbType.HASH -> repeat(() -> sink.field(string(), string()));
            case RdbType.HASH_ZIPMAP -> hash(new Zipmap(in.string()));
            case RdbType.HASH_ZIPLIST -> hash(new Ziplist(in.string()));
            case RdbType.HASH_LISTPACK -> hash(new Listpack(in.string()));
            case RdbType.ZSET -> repeat(() -> sink.scored(string(), binaryScore()));
            case RdbType.ZSET_WITH_TEXT -> repeat(() -> sink.scored(string(), textScore()));
            case RdbType.ZSET_ZIPLIST -> sortedSet(new Ziplist(in.string()));
            case RdbType.ZSET_LISTPACK -> sortedSet(new Listpack(in.string()));
            case RdbType.STREAM_OF_5_0,
                    RdbType.STREAM,
                    RdbType.STREAM_OF_7_2,
                    RdbType.STREAM_OF_8_6,
                    RdbType.STREAM_OF_8_8 -> new RdbStreamReader(in, type, sink).read();
            case RdbType.OLD_MODULE, RdbType.MODULE ->
                throw RdbException.unsupported("data of the module type " + moduleType(in));
            case RdbType.ARRAY ->
                throw RdbException.unsupported("an array: delete the key at the source, or store it as a list");
            case RdbType.EARLY_EXPIRING_HASH,
                    RdbType.EARLY_EXPIRING_HASH_LISTPACK,
                    RdbType.EXPIRING_HASH,
                    RdbType.EXPIRING_HASH_LISTPACK -> expiringHash(type);
            case RdbType.TEMPLATE_LISTPACK,
                    RdbType.TEMPLATE_LISTPACK_BY_ID,
                    RdbType.TEMPLATE_ARRAY,
                    RdbType.TEMPLATE_ARRAY_BY_ID -> {
                if (version != RdbVersion.REDIS_8_10) {
                    throw unknownType(type);
                }
                templates.readHash(type, sink);
            }
            default -> throw unknownType(type);
        }
    }

    private static RdbException unknownType(int type) {
        return RdbException.damaged("a value of the unknown type " + type
                + "; if the source can read the key, delete it there, or store it as another type");
    }

    private void expiringHash(int type) throws IOException {
        if (!sink.acceptsExpiringFields()) {
            throw RdbException.unsupported("a hash whose fields expire: send HPERSIST for them to the source");
        }
        if (type == RdbType.EARLY_EXPIRING_HASH && RdbVersion.isValkey(version)) {
            repeat(() -> field(string(), string(), in.littleEndian(Long.BYTES), RdbFile.NO_DEADLINE));
            return;
        }
        // The final layouts start with the earliest deadline. Unless packed, a deadline is 1 more than its distance.
        long base = type >= RdbType.EXPIRING_HASH ? in.littleEndian(Long.BYTES) - 1 : 0;
        if (type == RdbType.EXPIRING_HASH || type == RdbType.EARLY_EXPIRING_HASH) {
            repeat(() -> {
                long offset = in.number();
                field(string(), string(), offset == 0 ? RdbFile.NO_DEADLINE : base + offset, RdbFile.NO_DEADLINE);
            });
            return;
        }
        PackedElementReader packed = new Listpack(in.string());
        while (packed.hasNext()) {
            field(next(packed), next(packed), deadline(packed.next()), 0);
        }
    }

    /** Passes on a field, which has no TTL if its deadline equals {@code none}. */
    private void field(byte[] field, byte[] value, long deadline, long none) throws IOException {
        if (deadline == none) {
            sink.field(field, value);
        } else if (deadline < 0) {
            throw noDeadline();
        } else {
            sink.expiringField(field, value, Math.max(1, deadline));
        }
    }

    private static long deadline(byte[] digits) throws RdbException {
        try {
            return Long.parseLong(new String(digits, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw noDeadline();
        }
    }

    private static RdbException noDeadline() {
        return RdbException.damaged("a field with an invalid expiry time");
    }

    /** Reads the ID of a module type, and returns its name. The ID has nine six-bit letters and a ten-bit version. */
    static String moduleType(RdbInput in) throws IOException {
        long id = in.number();
        StringBuilder name = new StringBuilder();
        for (int shift = Long.SIZE - 6; shift >= 10; shift -= 6) {
            name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 0x3f));
        }
        return name.toString();
    }

    private byte[] string() throws IOException {
        return in.counted(in.string());
    }

    private byte[] next(PackedElementReader packed) throws RdbException {
        return in.counted(packed.next());
    }

    private void repeat(ElementReader step) throws IOException {
        for (long left = in.count(); left > 0; left--) {
            step.read();
        }
    }

    private void node() throws IOException {
        long form = in.number();
        if (form == PLAIN_NODE) {
            sink.element(string());
        } else if (form == PACKED_NODE) {
            list(new Listpack(in.string()));
        } else {
            throw RdbException.damaged("a part of a list of an unknown form");
        }
    }

    private void list(PackedElementReader packed) throws IOException {
        while (packed.hasNext()) {
            sink.element(next(packed));
        }
    }

    private void set(PackedElementReader packed) throws IOException {
        while (packed.hasNext()) {
            sink.member(next(packed));
        }
    }

    private void hash(PackedElementReader packed) throws IOException {
        while (packed.hasNext()) {
            sink.field(next(packed), next(packed));
        }
    }

    private void sortedSet(PackedElementReader packed) throws IOException {
        while (packed.hasNext()) {
            sink.scored(next(packed), score(next(packed)));
        }
    }

    private double binaryScore() throws IOException {
        double score = Double.longBitsToDouble(in.littleEndian(Long.BYTES));
        if (Double.isNaN(score)) {
            throw noScore();
        }
        return score;
    }

    /**
     * Reads a score stored as text. The lengths 253, 254 and 255 stand for NaN, positive infinity and negative
     * infinity.
     */
    private double textScore() throws IOException {
        int length = in.readByte();
        return switch (length) {
            case 253 -> throw noScore();
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> score(in.bytes(length));
        };
    }

    private static double score(byte[] digits) throws RdbException {
        String text = new String(digits, StandardCharsets.US_ASCII);
        if (text.equals("inf") || text.equals("-inf")) {
            return text.equals("inf") ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        } else if (!DECIMAL.matcher(text).matches()) {
            throw noScore();
        }
        return Double.parseDouble(text);
    }

    private static RdbException noScore() {
        return RdbException.damaged("a score that is not a number");
    }
}
