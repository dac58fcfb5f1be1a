package dev.huck.example.clone.rdb;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes a whole RDB file: a header, function libraries, the keys of each database, and a checksum. */
public final class RdbFile {
    /** The deadline value of a key that has no TTL. */
    public static final long NO_DEADLINE = -1;

    /** The number of databases that the clone supports. */
    public static final int DATABASES = 16;

    private static final Pattern HEADER = Pattern.compile("(?:REDIS|VALKEY)(\\d+)");
    private static final int HEADER_LENGTH = 9;
    /** The RDB version of Redis 8.8, the newest that can be read. */
    private static final int MAX_REDIS_VERSION = 14;
    /** The RDB version of Valkey 9. */
    static final int VALKEY_VERSION = 80;

    private static final int FIRST_WITH_CHECKSUM = 5;

    // The opcodes that can appear in place of a value type.
    private static final int SLOT = 244;
    private static final int EARLY_LIBRARY = 246;
    private static final int MODULE_AUX = 247;
    private static final int IDLE = 248;
    private static final int FREQUENCY = 249;
    private static final int AUX = 250;
    private static final int SIZES = 251;
    private static final int DEADLINE = 252;
    private static final int DEADLINE_IN_SECONDS = 253;
    private static final int DATABASE = 254;
    private static final int END = 255;

    // The opcodes that precede the fields of a module's data.
    private static final int MODULE_END = 0;
    private static final int MODULE_SIGNED = 1;
    private static final int MODULE_UNSIGNED = 2;
    private static final int MODULE_FLOAT = 3;
    private static final int MODULE_DOUBLE = 4;
    private static final int MODULE_STRING = 5;

    /** Receives the contents of an RDB file while the file is read. */
    public interface RdbFileSink extends RdbValueSink {
        /** Receives an auxiliary field that describes the server, such as {@code redis-ver}. */
        void auxField(String name, String value) throws IOException;

        /** Called for data that a module has stored outside of any key, such as the definitions of search indexes. */
        default void skippedModuleData(String moduleType) {}

        /** Receives the source code of a function library. */
        void library(byte[] source) throws IOException;

        /** Starts a key, whose value follows. The deadline is a Unix time in milliseconds, or {@link #NO_DEADLINE}. */
        void begin(int database, byte[] key, long deadline) throws IOException;

        /** Called after the whole value of the current key has been passed on. */
        void end() throws IOException;
    }

    private RdbFile() {}

    static boolean isKnown(int version) {
        return version <= MAX_REDIS_VERSION || version == VALKEY_VERSION;
    }

    /**
     * Reads an RDB file without reading past its end. The checksum is verified only after the sink has received all
     * data.
     */
    public static void read(InputStream bytes, RdbFileSink sink) throws IOException {
        RdbInput in = new RdbInput(bytes);
        int version = version(in);
        int database = 0;
        long deadline = NO_DEADLINE;
        for (int type = in.readByte(); type != END; type = in.readByte()) {
            switch (type) {
                case DATABASE -> database = database(in.count());
                case DEADLINE -> deadline = Math.max(1, in.littleEndian(Long.BYTES));
                case DEADLINE_IN_SECONDS -> deadline = Math.max(1, 1_000 * in.littleEndian(Integer.BYTES));
                case RdbType.LIBRARY -> sink.library(in.string());
                case EARLY_LIBRARY -> throw RdbException.unsupported("functions of a release candidate of Redis 7.0");
                case MODULE_AUX -> {
                    sink.skippedModuleData(RdbValueReader.moduleType(in));
                    skipModuleFields(in);
                }
                case FREQUENCY -> in.readByte();
                case IDLE -> skipNumbers(in, 1);
                case SIZES -> skipNumbers(in, 2);
                case SLOT -> skipNumbers(in, 3);
                case AUX -> sink.auxField(text(in.string()), text(in.string()));
                default -> {
                    key(in, version, type, database, deadline, sink);
                    deadline = NO_DEADLINE;
                }
            }
        }
        long expected = in.checksum();
        long found = version < FIRST_WITH_CHECKSUM ? 0 : in.littleEndian(Long.BYTES);
        if (found != 0 && found != expected) { // Redis writes a zero checksum if checksums are disabled.
            throw RdbException.damaged("its checksum is wrong");
        }
    }

    private static int version(RdbInput in) throws IOException {
        Matcher header = HEADER.matcher(text(in.bytes(HEADER_LENGTH)));
        if (!header.matches()) {
            throw RdbException.damaged("it does not begin as a dump of Redis or Valkey does");
        }
        int version = Integer.parseInt(header.group(1));
        if (!isKnown(version)) {
            throw RdbException.unsupported(
                    "a dump of format " + version + ": it reads those of Redis up to 8.8 and of Valkey up to 9");
        }
        return version;
    }

    /** Returns the database number, or throws if the clone has no such database. */
    public static int database(long number) throws RdbException {
        if (number < 0 || number >= DATABASES) {
            throw RdbException.unsupported("database " + number + ": it has " + DATABASES);
        }
        return (int) number;
    }

    private static void skipNumbers(RdbInput in, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            in.number();
        }
    }

    private static void skipModuleFields(RdbInput in) throws IOException {
        for (int opcode = in.readByte(); opcode != MODULE_END; opcode = in.readByte()) {
            switch (opcode) {
                case MODULE_SIGNED, MODULE_UNSIGNED -> in.number();
                case MODULE_FLOAT -> in.bytes(Float.BYTES);
                case MODULE_DOUBLE -> in.bytes(Double.BYTES);
                case MODULE_STRING -> in.string();
                default -> throw RdbException.damaged("module data of an unknown form");
            }
        }
    }

    private static void key(RdbInput in, int version, int type, int database, long deadline, RdbFileSink sink)
            throws IOException {
        byte[] key = in.string();
        sink.begin(database, key, deadline);
        try {
            new RdbValueReader(in, sink, version).read(type);
        } catch (RdbException e) {
            throw e.at("key '" + text(key) + "' of database " + database);
        }
        in.removeLimit();
        sink.end();
    }

    /** Converts bytes to text for an error message, truncated and without control characters. */
    public static String text(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, 100), StandardCharsets.UTF_8).replaceAll("\\p{Cc}", "?");
    }

    /** Writes an RDB file. */
    public static final class RdbFileWriter {
        private final RdbOutput out;
        private int database = -1;

        /** Creates a writer and writes the file header. */
        public RdbFileWriter(OutputStream bytes, boolean hasExpiringFields) {
            out = new RdbOutput(bytes);
            String header = "REDIS00" + RdbOutput.version(hasExpiringFields);
            out.bytes(header.getBytes(StandardCharsets.US_ASCII), 0, HEADER_LENGTH);
        }

        /** Writes a function library. */
        public void library(byte[] source) {
            out.writeByte(RdbType.LIBRARY);
            out.string(source);
        }

        /** Writes a key, and returns the output to which the caller must write the value. */
        public RdbOutput key(int number, byte[] key, long deadline, int type) {
            if (number != database) {
                database = number;
                out.writeByte(DATABASE);
                out.number(number);
            }
            if (deadline != NO_DEADLINE) {
                out.writeByte(DEADLINE);
                out.littleEndian(deadline, Long.BYTES);
            }
            out.writeByte(type);
            out.string(key);
            return out;
        }

        /** Writes the end marker and the checksum. */
        public void finish() {
            out.writeByte(END);
            out.finish();
        }
    }
}
