package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.CommandVersionGate;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.MemorySharing.Grant;
import dev.huck.raft.api.Sharding;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The fourth release's clone implements internal interfaces, which the engine now reaches through the API alone. */
class ReleasedHooksTest {
    private static final int VERSION = CommandVersionGate.NODE_LIMITS_VERSION;

    /** Takes the clone's classes from a jar, and all other classes from this build. */
    private static final class ReleasedCloneLoader extends URLClassLoader {
        ReleasedCloneLoader(URL jar) {
            super(new URL[] {jar}, CloneMachine.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(CloneMachine.class.getPackageName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Test
    void releasedCloneKeepsEveryHook() throws Exception {
        URL jar = RepositoryPaths.resolve("testing/released/2201fff6/jars/example-clone.jar")
                .toUri()
                .toURL();
        try (ReleasedCloneLoader loader = new ReleasedCloneLoader(jar)) {
            Class<? extends Machine> type =
                    loader.loadClass(CloneMachine.class.getName()).asSubclass(Machine.class);
            assertNotSame(CloneMachine.class, type);
            assertSame(type, type.getMethod("prefetch", List.class).getDeclaringClass());
            Machine machine = type.getConstructor().newInstance();
            Sharding sharding = requireNonNull(machine.sharding());

            assertEquals(VERSION, sharding.firstUpdateVersion());
            assertTrue(sharding.sharedStateUpdate(0, 2, sharding.sharedParts()).is(0, "update"));
            assertEquals(
                    3,
                    Double.parseDouble(sharding.afterWaiting(Command.of("blpop", "k", 5), 2_000_000_000L)
                            .string(1)));
            assertNotNull(sharding.positionQuery(Command.of("xread", "block", 0, "streams", "s", "$")));

            sharding.scriptsOf(Command.of("eval", "return 1", 0), VERSION);
            String name =
                    HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest("return 1".getBytes(UTF_8)));
            Sharding.CachedScript script =
                    sharding.scriptsOf(Command.of("evalsha", name, 0), VERSION).get(0);
            assertEquals("return 1", sharding.cacheWrite(script).string(1));

            MemorySharing memory = requireNonNull(sharding.memorySharing());
            assertEquals(VERSION, memory.firstGrantVersion());
            Grant grant = new Grant(
                    30 << 20, 20 << 20, true, 10 << 20, memory.memoryUsage().evictionSettings());
            LogReplayer log = new LogReplayer(machine, VERSION);
            log.apply(1, 1, LogReplayer.encode(memory.grant("n1", grant)));
            assertTrue(memory.hasGrants());
            assertEquals(Map.of("n1", grant), memory.memoryUsage().grants());
            log.apply(2, 2, LogReplayer.encode(memory.grant("n1", null)));
            assertEquals(Map.of(), memory.memoryUsage().grants());
        }
    }
}
