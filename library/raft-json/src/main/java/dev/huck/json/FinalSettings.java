package dev.huck.json;

import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a snapshot replaces a value which no command can change, and which therefore is a setting from the
 * constructor. The snapshot's value must win, because the other nodes have it.
 */
final class FinalSettings {
    private static final Logger LOG = LoggerFactory.getLogger(FinalSettings.class);

    /** Every restore of every group would repeat the warning. */
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private final Object state;
    private final Map<AnnotatedMember, @Nullable Object> values = new LinkedHashMap<>();

    /** Remembers the current values of the settings among a state's fields. */
    FinalSettings(Object state, Collection<AnnotatedMember> fields) {
        this.state = state;
        for (AnnotatedMember field : fields) {
            if (Modifier.isFinal(field.getMember().getModifiers()) && isImmutable(field.getRawType(), true)) {
                values.put(field, field.getValue(state));
            }
        }
    }

    private static boolean isImmutable(Class<?> type, boolean mayBeRecord) {
        if (type.isRecord()) {
            return mayBeRecord
                    && Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getType)
                            .allMatch(each -> isImmutable(each, false));
        }
        return type.isEnum() || (ScalarConversions.isChecked(type) && !ObjectTraits.isTracked(type));
    }

    /** Returns the names of the settings that have other values now. */
    List<String> replaced() {
        return values.entrySet().stream()
                .filter(setting ->
                        !Objects.equals(setting.getValue(), setting.getKey().getValue(state)))
                .map(setting -> state.getClass().getSimpleName() + "."
                        + setting.getKey().getName())
                .toList();
    }

    void warnIfReplaced() {
        for (String field : replaced()) {
            if (REPORTED.add(field)) {
                LOG.warn(
                        "the final field {} has got the snapshot's value instead of the constructor's. Change a value"
                                + " that writes depend on with a write; make a setting of this node transient",
                        field);
            }
        }
    }
}
