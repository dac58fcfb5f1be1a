package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.json.ProgramCheckTest.Jobs;
import dev.huck.raft.api.HuckException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that the start finds a clock behind a field, and tells a logged or lazily created value from one that affects the state. */
@SuppressWarnings({"JavaUtilDate", "UnnecessaryLambda", "UnnecessaryAnonymousClass", "UnnecessaryStringBuilder"
}) // Users write such code.
class DeterminismCheckTest {
    private static final Logger LOG = LoggerFactory.getLogger(DeterminismCheckTest.class);

    abstract static class Base implements Jobs {
        final List<String> jobs = new ArrayList<>();
    }

    static final class StaticSupplier extends Base {
        static final Supplier<UUID> IDS = UUID::randomUUID;

        @Override
        public String add(String owner) {
            return owner + IDS.get();
        }
    }

    static final class TransientLambda extends Base {
        private final transient LongSupplier time = () -> System.currentTimeMillis() / 1000;

        @Override
        public String add(String owner) {
            return owner + time.getAsLong();
        }
    }

    static final class AnonymousSupplier extends Base {
        static final Supplier<Double> IDS = new Supplier<>() {
            @Override
            public Double get() {
                return Math.random();
            }
        };

        @Override
        public String add(String owner) {
            return owner + IDS.get();
        }
    }

    static final class RandomOfThread extends Base {
        static final ThreadLocal<Random> RANDOM = ThreadLocal.withInitial(Random::new);

        @Override
        public String add(String owner) {
            return owner + RANDOM.get().nextInt();
        }
    }

    static final class LoggedAndStored extends Base {

        @Override
        public String add(String owner) {
            Instant now = Instant.now();
            LOG.debug("at {}", now);
            jobs.add(now.toString());
            return owner;
        }
    }

    static final class ClockDecides extends Base {

        @Override
        public String add(String owner) {
            if (System.currentTimeMillis() % 2 == 0) {
                LOG.debug("even");
                jobs.add(owner);
            }
            return owner;
        }
    }

    static final class ClockChooses extends Base {

        @Override
        public String add(String owner) {
            return System.currentTimeMillis() % 2 == 0 ? owner : "odd";
        }
    }

    static final class ClockInBuilder extends Base {

        @Override
        public String add(String owner) {
            StringBuilder text = new StringBuilder();
            text.append(owner).append(new Date());
            LOG.debug("{}", text);
            return text.toString();
        }
    }

    static final class RemembersFirst extends Base {
        static @Nullable String first;

        @Override
        public String add(String owner) {
            if (first == null) {
                first = owner;
            }
            return first;
        }
    }

    static final class LogsTheTime extends Base {
        private static final Clock CLOCK = Clock.systemUTC();

        private static long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public String add(String owner) {
            long start = millis();
            Instant began = Instant.now();
            jobs.add(owner);
            LOG.debug("{} at {} or {}, trace {}", owner, new Date(), CLOCK.instant(), UUID.randomUUID());
            LOG.debug("took {}", Duration.between(began, Instant.now()).toMillis() + " ms");
            LOG.debug("{}", new StringBuilder("at ").append(began).append('.'));
            long elapsed = millis() - start;
            if (elapsed > 100_000) {
                LOG.warn("{} took {} ms from {}", owner, elapsed, start);
            }
            return owner;
        }
    }

    static final class LazyMapper extends Base {
        private static @Nullable ObjectMapper mapper;
        private static volatile @Nullable ObjectMapper shared;

        private static ObjectMapper shared() {
            ObjectMapper known = shared;
            if (known == null) {
                synchronized (LazyMapper.class) {
                    known = shared;
                    if (known == null) {
                        known = new ObjectMapper();
                        shared = known;
                    }
                }
            }
            return known;
        }

        @Override
        public String add(String owner) {
            if (mapper == null) {
                mapper = new ObjectMapper();
            }
            jobs.add(shared().valueToTree(owner).asText());
            return mapper.valueToTree(owner).asText();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(new StaticSupplier(), "StaticSupplier.IDS, which calls UUID.randomUUID"),
                Arguments.of(new TransientLambda(), "calls System.currentTimeMillis"),
                Arguments.of(new AnonymousSupplier(), "calls Math.random"),
                Arguments.of(new RandomOfThread(), "RANDOM, which calls new Random"),
                Arguments.of(new LoggedAndStored(), "calls Instant.now"),
                Arguments.of(new ClockDecides(), "calls System.currentTimeMillis"),
                Arguments.of(new ClockChooses(), "calls System.currentTimeMillis"),
                Arguments.of(new ClockInBuilder(), "calls new Date"),
                Arguments.of(new RemembersFirst(), "changes the static field"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeIsRefused(Jobs implementation, String mistake) {
        assertFails(HuckException.StartFailed.class, mistake, () -> TestService.of(Jobs.class, implementation));
    }

    @Test
    void clockThatIsOnlyLoggedPasses() {
        assertEquals(
                "anna", TestService.of(Jobs.class, new LogsTheTime()).proxy().add("anna"));
    }

    @Test
    void lazilyCreatedConstantPasses() {
        assertEquals(
                "anna", TestService.of(Jobs.class, new LazyMapper()).proxy().add("anna"));
    }
}
