package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the log store contract finds every planted bug, and passes a correct store. */
@Tag("ci")
class PlantedStoreBugTest {
    private static final String SEED = "huck.log.seed";

    private static final String BEFORE = System.getProperty(SEED, "");

    @TempDir
    private Path directory;

    /** Fixes the seed, because not every seed finds a bug that needs a rare crash within such a short run. */
    @BeforeAll
    static void fixSeed() {
        System.setProperty(SEED, "2");
    }

    @AfterEach
    void restoreTimeout() {
        System.clearProperty(LogStoreFixture.TIMEOUT_PROPERTY);
    }

    @AfterAll
    static void restoreSeed() {
        if (BEFORE.isEmpty()) {
            System.clearProperty(SEED);
        } else {
            System.setProperty(SEED, BEFORE);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyPlantedStoreBugIsFoundByItsContractTest(PlantedStoreBug bug) throws Exception {
        Method test = LogStoreContract.class.getMethod(bug.test());
        assertNotNull(test.getAnnotation(Test.class), () -> bug.test() + " is no test");
        if (bug == PlantedStoreBug.READS_HOLD_A_LOCK) {
            // The timeout is shortened only where a deadlock is expected, because a correct store may need longer on a
            // busy disk.
            System.setProperty(LogStoreFixture.TIMEOUT_PROPERTY, "1");
        }
        Throwable found = assertThrows(Throwable.class, () -> run(FileLogStoreContract.of(bug), test));
        System.out.println(bug + ": " + found.getMessage());
    }

    static Stream<String> tests() {
        return Stream.of(PlantedStoreBug.values()).map(PlantedStoreBug::test).distinct();
    }

    @ParameterizedTest
    @MethodSource("tests")
    void storeWithoutBugPassesContractTests(String test) throws Throwable {
        run(FileLogStoreContract.of(null), LogStoreContract.class.getMethod(test));
    }

    private void run(LogStoreContract contract, Method test) throws Throwable {
        contract.openStore(directory);
        try {
            test.invoke(contract);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } finally {
            contract.closeStore();
        }
    }
}
