package dev.huck.server;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.Exposure;
import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.api.internal.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;

/**
 * Implements the part of {@code --check-config} that checks the files, directories and addresses named by the settings.
 */
final class NamedFiles {
    private final Arguments arguments;
    private final Options options;

    private NamedFiles(Arguments arguments, Options options) {
        this.arguments = arguments;
        this.options = options;
    }

    /**
     * Runs all checks. Changes nothing and opens no port, so it is safe while the node is running.
     *
     * @throws UsageException with one line for each error
     */
    static void check(Arguments arguments, Options options) {
        NamedFiles files = new NamedFiles(arguments, options);
        Mistakes mistakes = new Mistakes();
        mistakes.in(files::directory);
        mistakes.in(files::backup);
        mistakes.in(files::address);
        mistakes.in(files::certificate);
        mistakes.in(() -> files.look(Setting.TLS_CA, Pem::certificates));
        mistakes.report();
    }

    private UsageException refused(Setting setting, String why) {
        Given given = arguments.given(setting);
        return given == null ? new UsageException(setting.option() + ": " + why) : given.refused(why);
    }

    private void directory() {
        Path directory = options.directory().toAbsolutePath();
        Path there = directory;
        while (there != null && !Files.exists(there)) {
            there = there.getParent();
        }
        if (there == null || !Files.isDirectory(there)) {
            throw refused(Setting.DIR, (there == null ? directory : there) + " is not a directory");
        }
        if (!Files.isWritable(there)) {
            throw refused(Setting.DIR, "this user can't write into " + there);
        }
    }

    private void backup() {
        if (options.restore().isPresent() && !Files.isReadable(options.restore().get())) {
            throw refused(Setting.RESTORE, "the file doesn't exist or can't be read");
        }
    }

    /**
     * Checks that the node could listen on its address. The port is not tried, because the running node may be using
     * it.
     */
    private void address() {
        String host = HostPort.parse(options.address()).orElseThrow().host();
        try {
            InetAddress address = InetAddress.getByName(host);
            if (!address.isAnyLocalAddress() && NetworkInterface.getByInetAddress(address) == null) {
                throw refused(Setting.ADDR, "no network interface of this machine has this address");
            }
            String missing = Exposure.missing(options);
            if (!address.isLoopbackAddress() && !missing.isEmpty()) {
                throw refused(
                        Setting.ADDR, "other machines can reach this address, so " + missing + "; or use --insecure");
            }
        } catch (UnknownHostException e) {
            throw refused(Setting.ADDR, "the host is not known");
        } catch (SocketException e) {
            throw refused(Setting.ADDR, "the network interfaces can't be listed: " + e.getMessage());
        }
    }

    private void certificate() {
        look(Setting.TLS_CERT, certificate -> {
            certificate.certificates().get(0).checkValidity();
            look(Setting.TLS_KEY, key -> key.keyOf(certificate));
        });
    }

    private interface Look {
        void at(Pem file) throws GeneralSecurityException;
    }

    /** Checks a TLS file, if the setting names one, in the same way as the node does when it starts. */
    private void look(Setting setting, Look look) {
        Given given = arguments.given(setting);
        if (given == null) {
            return;
        }
        try {
            look.at(Pem.read(Path.of(given.value())));
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            throw given.refused("its certificate is not valid now (" + e.getMessage() + ")");
        } catch (IOException | GeneralSecurityException e) {
            throw new UsageException(given.name() + ": " + e.getMessage());
        }
    }
}
