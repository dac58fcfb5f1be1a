package dev.huck.server.logback;

import ch.qos.logback.classic.BasicConfigurator;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.Logger;

/**
 * Lowers Logback's default level from debug to info. This module brings Logback with it, so a test or a client in the
 * same project would otherwise print the debug output of Huck and Netty. A configuration of the program takes
 * precedence.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK)
public final class DefaultLogConfigurator extends ContextAwareBase implements Configurator {
    /** Called by Logback's service loader. */
    public DefaultLogConfigurator() {}

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        // Logback would look for logback.xml only after all configurators that are services.
        if (run(new DefaultJoranConfigurator(), loggers) != ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY) {
            run(new BasicConfigurator(), loggers);
            loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
            // Ratis logs each of its settings, and a warning for every retry.
            loggers.getLogger("org.apache.ratis").setLevel(Level.ERROR);
            loggers.getLogger(Logger.ROOT_LOGGER_NAME)
                    .iteratorForAppenders()
                    .forEachRemaining(appender -> appender.addFilter(new RatisLifecycleFilter()));
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static ExecutionStatus run(Configurator configurator, LoggerContext loggers) {
        configurator.setContext(loggers);
        return configurator.configure(loggers);
    }
}
