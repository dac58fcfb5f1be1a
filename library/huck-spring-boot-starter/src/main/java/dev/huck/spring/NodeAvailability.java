package dev.huck.spring;

import dev.huck.raft.api.Health;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/** The application's readiness and liveness, which its node can overrule. Spring Boot's probes ask this bean. */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private final Supplier<Health> health;

    NodeAvailability(Supplier<Health> health) {
        this.health = health;
    }

    @Override
    public <S extends AvailabilityState> @Nullable S getState(Class<S> type) {
        S state = super.getState(type);
        if (state == ReadinessState.ACCEPTING_TRAFFIC && !health.get().isReady()) {
            return type.cast(ReadinessState.REFUSING_TRAFFIC);
        }
        if (state == LivenessState.CORRECT && health.get().hasFailed(Health.THREADS)) {
            return type.cast(LivenessState.BROKEN);
        }
        return state;
    }
}
