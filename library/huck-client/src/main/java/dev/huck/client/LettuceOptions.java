package dev.huck.client;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import java.time.Duration;

/** Creates the options with which the client uses Lettuce 7, or Lettuce 6, which Spring Boot 3 selects. */
final class LettuceOptions {
    private LettuceOptions() {}

    /**
     * Turns off Lettuce's reconnects, timeouts and handling of {@code MOVING}: the client handles all three, as only it
     * knows which commands are safe to retry.
     */
    static ClientOptions create(Duration connectTimeout, SslOptions ssl) {
        ClientOptions.Builder options = ClientOptions.builder()
                .autoReconnect(false)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .timeoutOptions(TimeoutOptions.builder().timeoutCommands(false).build())
                .socketOptions(SocketOptions.builder()
                        .connectTimeout(connectTimeout)
                        .keepAlive(true)
                        .build())
                .sslOptions(ssl);
        if (hasMaintenanceNotifications()) {
            options.maintNotificationsConfig(MaintNotificationsConfig.disabled());
        }
        return options.build();
    }

    private static boolean hasMaintenanceNotifications() {
        try {
            Class.forName("io.lettuce.core.MaintNotificationsConfig", false, ClientOptions.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
