package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what becomes of the directives of a {@code redis.conf}. A semicolon in a test's file is a line break. */
class RedisConfigurationTest {
    private static final String TLS = "tls-port 6380;tls-cert-file a.crt;tls-key-file /keys/a.key;";
    /** The SHA-256 hash of the password {@code secret}. */
    private static final String HASH = "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";

    @TempDir
    Path folder;

    private Set<String> ignored = Set.of();

    private Options options(String text, String... more) throws IOException {
        Path file = Files.writeString(folder.resolve("redis.conf"), "\uFEFF" + text.replace(";", "\r\n"));
        ServerSettings settings = new ServerSettings(
                HuckServer.of("test", EmptyMachine::new), more, Map.of("HUCK_CONFIG", file.toString()));
        Options options = settings.options(List::of);
        settings.redis().check(options, settings.given(Setting.DIR) != null);
        ignored = settings.redis().ignored();
        return options;
    }

    @Test
    void directivesWithAnEquivalentAreAppliedAndTheOthersAreListed() throws IOException {
        Options options = options("bind 127.0.0.2 -::1;port 6379;TIMEOUT 30;maxclients 50;save 900 1;save 60 5;"
                + "proto-max-bulk-len 2m;client-output-buffer-limit normal 8mb 0 0;daemonize yes;masterauth x;"
                + "client-output-buffer-limit replica 0 0 0;tracking-table-max-keys 9;standalone");
        assertEquals("127.0.0.2:6379", options.address());
        assertEquals(Duration.ofSeconds(30), options.idleTimeout());
        assertEquals(50, options.maxConnections());
        assertEquals(2_000_000, options.maxCommandBytes());
        assertEquals(8 << 20, options.maxOutputBytes());
        assertTrue(options.standalone());
        assertEquals(
                Set.of("bind -::1", "save", "daemonize", "masterauth", "client-output-buffer-limit replica"), ignored);
    }

    @ParameterizedTest
    @CsvSource({"* -::*, 0.0.0.0", "127.0.0.1 ::1, 127.0.0.1", "::1, [::1]", "::*, [::]", "-127.0.0.2, 127.0.0.2"})
    void bindChoosesOneAddress(String addresses, String host) throws IOException {
        assertEquals(host + ":7481", options("bind " + addresses).address());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "requirepass #a=b|#a=b",
                "requirepass =a|=a",
                "requirepass \"a \\\"b\\\" \\\\ \\x41\\xc3\\xa9\"|a \"b\" \\ A\u00e9",
                "requirepass 'it\\'s \\n'|it's \\n",
                "requirepass old;requirepass new|new",
                "user default on nopass sanitize-payload ~* &* +@all|",
                "user default on >secret allkeys allchannels allcommands|secret",
                "requirepass secret;user default on #" + HASH + " ~* &* +@all|secret",
            })
    void passwordIsReadByRedisRules(String text, String password) throws IOException {
        assertEquals(Optional.ofNullable(password), options(text).password());
    }

    @Test
    void valkeysZoneAndPriorityZeroAreApplied() throws IOException {
        Options options = options("availability-zone \"eu-West-1a\";replica-priority 0");
        assertEquals(Optional.of("eu-West-1a"), options.zone());
        assertEquals(0, options.leaderPriority());
        assertEquals(Set.of(), ignored);
        assertEquals(0, options("slave-priority 0").leaderPriority());

        options = options("availability-zone a;zone b;replica-priority 100");
        assertEquals(Optional.of("b"), options.zone());
        assertEquals(1, options.leaderPriority());
        assertEquals(Set.of("availability-zone", "replica-priority"), ignored);
    }

    @Test
    void commandLineTakesPrecedenceOverDirectives() throws IOException {
        Options options = options("bind 127.0.0.2;maxclients 5", "-a", "127.0.0.3", "--max-connections", "6");
        assertEquals("127.0.0.3:7481", options.address());
        assertEquals(6, options.maxConnections());
    }

    @Test
    void includedFilesAreReadInOrderAndTheLastLineCounts() throws IOException {
        Files.writeString(folder.resolve("1.part"), "port 2\nmaxclients 2\ntimeout 2");
        Files.writeString(folder.resolve("2.part"), "port 3\nmaxclients 3");
        Options options = options("port 1;dir " + folder + ";include *.part;include *.none;maxclients 4");
        assertEquals("127.0.0.1:3", options.address());
        assertEquals(4, options.maxConnections());
        assertEquals(Duration.ofSeconds(2), options.idleTimeout());
    }

    @Test
    void tlsDirectivesCountOnlyWithATlsPort() throws IOException {
        Options options = options(TLS + "port 0;dir /d;tls-auth-clients no;tls-ca-cert-file ca;peer-secret x");
        assertEquals("127.0.0.1:6380", options.address());
        assertEquals(Optional.of(Path.of("/d/a.crt")), options.tlsCert());
        assertEquals(Optional.of(Path.of("/keys/a.key")), options.tlsKey());
        assertEquals(Optional.of(Path.of("/d/ca")), options.tlsCa());
        assertEquals(Optional.empty(), options(TLS + "tls-port 0").tlsCert());
        assertEquals(Set.of("tls-cert-file", "tls-key-file"), ignored);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "replicaof host 6379|:1: replicaof: use 'join'",
                "cluster-enabled yes|'redirect moved'",
                "rename-command FLUSHALL \"\"|ACL SETUSER",
                "aclfile users.acl|ACL LOAD",
                "unixsocket /run/redis.sock|only on TCP",
                "loadmodule a.so|no modules",
                "min-replicas-to-write 1|majority",
                "databases 2|this server has 1",
                "maxmemory 1gb|evicts nothing",
                "maxmemory-polcy noeviction|unknown setting",
                "bind 127.0.0.1 10.0.0.1|one address",
                "timeout soon|a number",
                "slowlog-max-len -1|a number",
                "requirepass|a value is needed",
                "requirepass secret two|one value",
                "requirepass \"secret|close each quote",
                "requirepass \"secret\\xff\"|UTF-8",
                "requirepass secret;auth other|contradicts",
                "user shop on >secret ~* &* +@all|ACL SETUSER",
                "user default off >secret ~* &* +@all|ACL SETUSER",
                "user default on ~* &* +@all|ACL SETUSER",
                "user default on >secret ~* +@all|ACL SETUSER",
                "user default on >secret ~* &* resetchannels +@all|ACL SETUSER",
                "user default on >secret ~* &* +@all -flushall|ACL SETUSER",
                "user default on #" + HASH + " ~* &* +@all|not its hash",
                "requirepass other;user default on #" + HASH + " ~* &* +@all|not its hash",
                "include /no/such|no such file",
                "tls-replication yes|set 'tls-port'",
                "tls-port 6380;tls-auth-clients no|'tls-cert-file'",
                TLS + "|require certificates",
                TLS + "tls-auth-clients yes|require certificates",
                TLS + "tls-auth-clients no;port 6379|one port",
                TLS + "tls-auth-clients no;tls-protocols TLSv1.3|TLS 1.2 and 1.3",
                TLS + "tls-auth-clients no;tls-ciphers HIGH|chooses the ciphers",
                TLS + "tls-auth-clients no;tls-ca-cert-file ca.crt|could act as a node",
            })
    void directiveThatCannotBeHonouredIsAnErrorThatShowsNoPassword(String text, String advice) {
        String message = refusal(text);
        assertTrue(message.contains(advice), message);
        assertFalse(message.replace("a secret", "").replace("peer-secret", "").contains("secret"), message);
    }

    @Test
    void currentFolderMeansTheDefaultDirectoryOnlyAmongRedisDirectives() throws IOException {
        assertEquals(Path.of("test-data"), options("dir ./;daemonize no").directory());
        assertEquals(Path.of("."), options("dir ./").directory());
    }

    @Test
    void fileThatIncludesItselfIsRefused() {
        assertTrue(refusal("include " + folder.resolve("redis.conf")).contains("includes itself"));
    }

    @Test
    void newNodeRefusesToStartEmptyBesideRedisData() throws IOException {
        Files.writeString(folder.resolve("shop.rdb"), "REDIS");
        assertTrue(refusal("dbfilename shop.rdb;dir " + folder).contains("bin/clone import"));
    }

    private String refusal(String text) {
        return String.valueOf(
                assertThrows(UsageException.class, () -> options(text)).getMessage());
    }
}
