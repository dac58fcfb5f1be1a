package dev.huck.example.clone.migrate;

import dev.huck.common.HostPort;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server, with the credentials and TLS settings for connecting to it.
 *
 * @param tls the factory for TLS sockets; null for plain connections
 */
record ServerEndpoint(
        String host,
        int port,
        @Nullable String user,
        @Nullable String password,
        @Nullable SSLSocketFactory tls) {
    private static final Pattern URL = Pattern.compile(
            "(?:(?<scheme>redis|valkey)(?<tls>s)?://(?:(?<user>[^:]*)(?::(?<password>.*))?@)?)?"
                    + "(?:(?<host>[\\w.-]+)|\\[(?<six>[\\w:.%]+)])(?::(?<port>\\d{1,5}))?(?:/0?)?",
            Pattern.DOTALL);

    /**
     * Parses {@code host:port}, a port alone, or a URL.
     *
     * @param password the password to use if the URL contains no password
     */
    static ServerEndpoint parse(
            String text, int defaultPort, @Nullable String password, MigrationTlsFiles certificates) {
        Matcher url = URL.matcher(text.matches("\\d+") ? "127.0.0.1:" + text : text);
        int port = !url.matches() ? 0 : url.group("port") == null ? defaultPort : Integer.parseInt(url.group("port"));
        if (port < 1 || port > 0xffff) {
            throw new MigrationException(
                    MigrationException.USAGE,
                    "'" + text + "' is not an address: write host:port, or redis://[user:password@]host:port with no"
                            + " database other than 0, as all databases are copied; rediss:// for TLS");
        }
        boolean isSecure = url.group("tls") != null;
        if (!isSecure && certificates.areGiven()) {
            throw new MigrationException(
                    MigrationException.USAGE,
                    "certificates are given for '" + text + "', so it has to begin with rediss://");
        }
        String user = decoded(url.group("user"));
        String own = decoded(url.group("password"));
        if (own == null && password == null) { // As in redis-cli, a single word before the @ is the password.
            own = user;
            user = null;
        }
        return new ServerEndpoint(
                url.group("host") != null ? url.group("host") : url.group("six"),
                port,
                user,
                own != null ? own : password,
                isSecure ? certificates.socketFactory() : null);
    }

    private static @Nullable String decoded(@Nullable String text) {
        try {
            return text == null || text.isEmpty()
                    ? null
                    : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new MigrationException(MigrationException.USAGE, "in the user or password of a URL, write %25 for %");
        }
    }

    /** Returns the endpoint of another node of the same cluster, with the same credentials. */
    ServerEndpoint at(HostPort address) {
        return new ServerEndpoint(address.host(), address.port(), user, password, tls);
    }

    /** Returns the host and port, and never the password. */
    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
