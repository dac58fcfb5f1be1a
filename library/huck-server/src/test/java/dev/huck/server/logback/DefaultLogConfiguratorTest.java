package dev.huck.server.logback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Tests the logging of a program that has this module on its path, but runs no server. */
class DefaultLogConfiguratorTest {
    private final LoggerContext loggers = new LoggerContext();

    @Test
    void programWithoutAConfigurationGetsNoDebugOutput() throws Exception {
        new ContextInitializer(loggers).autoConfig();
        assertEquals(Level.INFO, loggers.getLogger("io.netty").getEffectiveLevel());
        assertTrue(loggers.getLogger(Logger.ROOT_LOGGER_NAME)
                .iteratorForAppenders()
                .hasNext());
    }

    @Test
    void configurationOfTheProgramTakesPrecedence(@TempDir Path folder) throws Exception {
        Path file =
                Files.writeString(folder.resolve("own.xml"), "<configuration><root level='trace'/></configuration>");
        System.setProperty(ClassicConstants.CONFIG_FILE_PROPERTY, file.toString());
        try {
            new ContextInitializer(loggers).autoConfig();
        } finally {
            System.clearProperty(ClassicConstants.CONFIG_FILE_PROPERTY);
        }
        assertEquals(Level.TRACE, loggers.getLogger("io.netty").getEffectiveLevel());
    }
}
