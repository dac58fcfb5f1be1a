package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What the JSON of one object does not say, and its declared type does not imply. This record is part of the snapshot
 * format.
 *
 * @param sameAs the JSON pointer of the place that holds the same object
 * @param subclass the name of the object's class, which extends the declared class
 * @param collection the {@linkplain CollectionKind#name name} of a collection's kind, or {@link #FROM_CONSTRUCTOR}
 * @param comparator the {@linkplain CollectionKind#comparator name} of a collection's comparator
 * @param buckets the {@linkplain HashOrder#bucketsOf buckets} of a hash collection that is written in its own order
 * @param limit what a collection {@linkplain CollectionLimit refuses to take}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record RestoreHint(
        @Nullable String sameAs,
        @Nullable String subclass,
        @Nullable String collection,
        @Nullable String comparator,
        @Nullable Integer buckets,
        @Nullable CollectionLimit limit) {
    private RestoreHint(
            @Nullable String sameAs,
            @Nullable String subclass,
            @Nullable String collection,
            @Nullable String comparator) {
        this(sameAs, subclass, collection, comparator, null, null);
    }

    static final RestoreHint NONE = new RestoreHint(null, null, null, null);

    /** The collection is the one that its owner's constructor creates. */
    static final RestoreHint FROM_CONSTRUCTOR = new RestoreHint(null, null, "constructor", null);

    static RestoreHint alias(String pointer) {
        return new RestoreHint(pointer, null, null, null);
    }

    static RestoreHint of(Class<?> declared, Class<?> subclass) {
        // A class is found by its former name only among the permitted subclasses.
        boolean isRenamed = RenamedSubclassHandler.renamedSubclasses(declared).anyMatch(subclass::equals);
        return new RestoreHint(null, isRenamed ? StoredNames.binaryName(subclass) : subclass.getName(), null, null);
    }

    static RestoreHint ofBuckets(int buckets) {
        return new RestoreHint(null, null, null, null, buckets, null);
    }

    static RestoreHint of(CollectionLimit limit) {
        return new RestoreHint(null, null, null, null, null, limit);
    }

    static RestoreHint of(CollectionKind kind) {
        return new RestoreHint(null, null, kind.name(), kind.comparator());
    }
}
