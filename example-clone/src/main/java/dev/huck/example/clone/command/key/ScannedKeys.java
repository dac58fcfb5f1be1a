package dev.huck.example.clone.command.key;

import dev.huck.common.HashSlot;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.ReadContext;
import java.util.function.Predicate;

/** The sorted keys of a database, or the fields of a collection, that a scan iterates over. */
interface ScannedKeys {
    long size();

    /** Returns the number of keys that sort before the given key. */
    long rank(byte[] key);

    /** Returns the key at a zero-based position. */
    byte[] nth(long rank);

    /** Passes the keys in order to a predicate, starting at {@code from}, until the predicate returns false. */
    void visit(byte[] from, Predicate<byte[]> continues);

    /** Returns the bits of a cursor that must be 0, because the node puts the number of the shard there. */
    default long reservedCursorBits() {
        return 0;
    }

    /** The keys of the selected database. */
    record OfDatabase(ReadContext context, Database database) implements ScannedKeys {
        @Override
        public long size() {
            return database.size();
        }

        @Override
        public long reservedCursorBits() {
            return HashSlot.cursorMask(database.settings().shard().count());
        }

        @Override
        public long rank(byte[] key) {
            return database.rank(key);
        }

        @Override
        public byte[] nth(long rank) {
            return database.nth(rank);
        }

        @Override
        public void visit(byte[] from, Predicate<byte[]> continues) {
            database.visit(context, from, (key, kind) -> continues.test(key));
        }
    }

    /** The fields or members of a collection. */
    record OfCollection(CollectionFieldMap fields) implements ScannedKeys {
        @Override
        public long size() {
            return fields.size();
        }

        @Override
        public long rank(byte[] key) {
            return fields.rank(key);
        }

        @Override
        public byte[] nth(long rank) {
            return fields.nth(rank);
        }

        @Override
        public void visit(byte[] from, Predicate<byte[]> continues) {
            fields.visit(from, (field, marked, bytes, offset, length) -> continues.test(field));
        }
    }
}
