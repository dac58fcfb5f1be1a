package dev.huck.service.http.api;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The type of a parameter, result or event. The check of arguments, the conversion of results and the OpenAPI schemas all follow it. */
sealed interface ValueType permits ScalarType, ValueType.ListOf, ValueType.MapOf, ValueType.OrNull, ValueType.Declared {

    /** A list, set, collection or array. */
    record ListOf(ValueType element) implements ValueType {}

    /** @param key a scalar or an enum */
    record MapOf(ValueType key, ValueType value) implements ValueType {}

    /** An {@code Optional}, or a value that may be null. */
    record OrNull(ValueType content) implements ValueType {
        static OrNull of(ValueType type) {
            return type instanceof OrNull already ? already : new OrNull(type);
        }
    }

    /** A record, exception, enum or sealed interface. It gets its members after its creation, because they may refer to it. */
    final class Declared implements ValueType {
        /** The property that tells which record of a sealed interface an object is. */
        static final String TYPE_PROPERTY = "@type";

        enum Kind {
            RECORD,
            ENUM,
            SEALED
        }

        private final Kind kind;
        private final String name;
        private final List<Member> members = new ArrayList<>();
        private final Map<String, Member> byName = new HashMap<>();

        Declared(Kind kind, String name) {
            this.kind = kind;
            this.name = name;
        }

        /** @param alias the member's name in Java, which differs from its stored name after a renaming */
        void add(String storedName, String alias, ValueType type, boolean isRequired) {
            Member member = new Member(storedName, members.size(), type, isRequired);
            members.add(member);
            byName.put(storedName, member);
            byName.putIfAbsent(alias, member);
        }

        Kind kind() {
            return kind;
        }

        /** Returns the simple name, with the type arguments. */
        String name() {
            return name;
        }

        List<Member> members() {
            return members;
        }

        @Nullable
        Member member(String storedNameOrAlias) {
            return byName.get(storedNameOrAlias);
        }
    }

    /** A component, constant or subclass, or a method's parameter. */
    record Member(String name, int position, ValueType type, boolean isRequired) {}
}
