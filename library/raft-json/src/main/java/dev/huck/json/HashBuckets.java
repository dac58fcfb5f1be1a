package dev.huck.json;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.lang.invoke.MethodHandle;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@code HashMap} or {@code HashSet} that has grown its earlier number of buckets, and thus its earlier order. No public method
 * shrinks one, and a new object can't take its place in a record. So the collection's own {@code readObject} reads an empty one into it.
 */
final class HashBuckets {
    private static final float LOAD_FACTOR = 0.75f;

    private HashBuckets() {}

    /** Returns a task that empties a collection if its number of buckets has changed, and then gives it the present number. */
    static Runnable save(Object collection) {
        if (!HashOrder.isPlain(collection)) {
            return () -> {};
        }
        int buckets = HashOrder.countBuckets(collection);
        return () -> {
            if (HashOrder.countBuckets(collection) != buckets) {
                reset(collection, buckets);
            }
        };
    }

    @SuppressWarnings("unchecked") // The collection is empty again before anybody else sees it.
    private static void reset(Object collection, int buckets) {
        MethodHandle readObject = SerializationConstructors.readObjectOf(collection.getClass());
        try {
            readObject.invoke(collection, new EmptyCollectionStream());
        } catch (Throwable e) {
            throw new IllegalStateException("this JDK's " + collection.getClass() + " can't be reset", e);
        }
        // The table doubles when it is three quarters full. With putAll, a map begins with two buckets.
        if (collection instanceof Map<?, ?> map) {
            for (int key = 0; key < buckets / 2; key++) {
                ((Map<Object, Object>) map).putAll(Map.of(key, key));
            }
            map.clear();
        } else {
            Collection<Object> set = (Collection<Object>) collection;
            for (int key = 0; key < buckets / 2; key++) {
                set.add(key);
            }
            set.clear();
        }
    }

    /** Gives the serial form of an empty collection, in which all numbers but the load factor are 0. */
    private static final class EmptyCollectionStream extends ObjectInputStream {
        EmptyCollectionStream() throws IOException {}

        @Override
        public void defaultReadObject() {}

        @Override
        public GetField readFields() {
            return new DefaultFields();
        }

        @Override
        public int readInt() {
            return 0;
        }

        @Override
        public float readFloat() {
            return LOAD_FACTOR;
        }
    }

    private static final class DefaultFields extends ObjectInputStream.GetField {
        @Override
        public ObjectStreamClass getObjectStreamClass() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean defaulted(String name) {
            return true;
        }

        @Override
        public boolean get(String name, boolean absent) {
            return absent;
        }

        @Override
        public byte get(String name, byte absent) {
            return absent;
        }

        @Override
        public char get(String name, char absent) {
            return absent;
        }

        @Override
        public short get(String name, short absent) {
            return absent;
        }

        @Override
        public int get(String name, int absent) {
            return absent;
        }

        @Override
        public long get(String name, long absent) {
            return absent;
        }

        @Override
        public float get(String name, float absent) {
            return absent;
        }

        @Override
        public double get(String name, double absent) {
            return absent;
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object absent) {
            return absent;
        }
    }
}
