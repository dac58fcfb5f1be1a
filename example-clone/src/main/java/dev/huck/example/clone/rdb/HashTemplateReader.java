package dev.huck.example.clone.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the hashes of Redis 8.10 whose field names are in a template. An RDB file has each template once, before the
 * keys that refer to its ID. A {@code DUMP} payload has the names before the values.
 */
final class HashTemplateReader {
    // The forms of the names in a DUMP payload.
    private static final int PACKED_NAMES = 0;
    private static final int PLAIN_NAMES = 1;

    private final RdbInput in;
    private final Map<Long, List<byte[]>> templates = new HashMap<>();

    HashTemplateReader(RdbInput in) {
        this.in = in;
    }

    /** Reads a template of an RDB file, and keeps it for the keys that follow. */
    void readTemplate() throws IOException {
        if (templates.put(in.number(), plainNames()) != null) {
            throw RdbException.damaged("two hash templates with the same ID");
        }
    }

    /** Reads a value of one of the four template types, and passes it on as an ordinary hash. */
    void readHash(int type, RdbValueSink sink) throws IOException {
        if (type == RdbType.TEMPLATE_ARRAY || type == RdbType.TEMPLATE_ARRAY_BY_ID) {
            for (byte[] name : type == RdbType.TEMPLATE_ARRAY ? ownNames() : template(in.number())) {
                sink.field(name, in.counted(in.string()));
            }
            return;
        }
        List<byte[]> ownNames = type == RdbType.TEMPLATE_LISTPACK ? ownNames() : null;
        Listpack values = new Listpack(in.string());
        long id = values.number(); // The ID is also there if the value has its own names.
        for (byte[] name : ownNames == null ? template(id) : ownNames) {
            sink.field(name, in.counted(values.next()));
        }
        values.check(!values.hasNext());
    }

    private List<byte[]> template(long id) throws RdbException {
        List<byte[]> names = templates.get(id);
        if (names == null) {
            throw RdbException.damaged("a hash with the undefined template " + id);
        }
        return names;
    }

    private List<byte[]> ownNames() throws IOException {
        long form = in.number();
        if (form == PLAIN_NAMES) {
            return plainNames();
        } else if (form != PACKED_NAMES) {
            throw RdbException.damaged("a hash template of an unknown form");
        }
        List<byte[]> names = new ArrayList<>();
        Listpack packed = new Listpack(in.string());
        while (packed.hasNext()) {
            names.add(in.counted(packed.next()));
        }
        return requireNotEmpty(names);
    }

    private List<byte[]> plainNames() throws IOException {
        List<byte[]> names = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            names.add(in.counted(in.string()));
        }
        return requireNotEmpty(names);
    }

    private static List<byte[]> requireNotEmpty(List<byte[]> names) throws RdbException {
        if (names.isEmpty()) {
            throw RdbException.damaged("a hash template without fields");
        }
        return names;
    }
}
