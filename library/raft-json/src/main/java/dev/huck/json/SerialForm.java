package dev.huck.json;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of an object of the JDK, which is closed to reflection, as Java serialization shows them. Nothing is ever
 * deserialized from this form.
 *
 * @param bytes the object's class and primitive fields
 * @param references the objects to which its fields refer
 */
record SerialForm(byte[] bytes, List<Object> references) {
    /** Returns null if the object is not serializable. */
    static @Nullable SerialForm of(Object object) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        List<Object> seen = new ArrayList<>();
        try (ObjectOutputStream out = new ShallowOutputStream(bytes, seen)) {
            out.writeObject(object);
        } catch (IOException e) {
            return null;
        }
        return seen.isEmpty() ? null : new SerialForm(bytes.toByteArray(), seen.subList(1, seen.size()));
    }

    /** Writes the first object, and only a number for each object to which it refers. */
    private static final class ShallowOutputStream extends ObjectOutputStream {
        private final List<Object> seen;

        ShallowOutputStream(ByteArrayOutputStream bytes, List<Object> seen) throws IOException {
            super(bytes);
            this.seen = seen;
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            seen.add(object);
            return seen.size() == 1 ? object : String.valueOf(seen.size());
        }
    }
}
