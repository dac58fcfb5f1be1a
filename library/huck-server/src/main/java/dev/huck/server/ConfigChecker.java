package dev.huck.server;

import dev.huck.common.HostPort;
import dev.huck.common.KeyStoreFile;
import dev.huck.common.PathNames;
import dev.huck.common.Pem;
import dev.huck.common.TlsFiles;
import dev.huck.common.TransportCheck;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.BackupStore;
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
import java.security.cert.X509Certificate;

/**
 * Implements the part of {@code --check-config} that checks the files, directories and addresses named by the settings.
 */
final class ConfigChecker {
    private final ServerSettings arguments;
    private final Options options;

    private ConfigChecker(ServerSettings arguments, Options options) {
        this.arguments = arguments;
        this.options = options;
    }

    /**
     * Runs all checks. Changes nothing and opens no port, so it is safe while the node is running.
     *
     * @throws UsageException with one line for each error
     */
    static void check(ServerSettings arguments, Options options) {
        ConfigChecker files = new ConfigChecker(arguments, options);
        UsageErrors mistakes = new UsageErrors();
        mistakes.collect(files::checkDirectory);
        mistakes.collect(files::checkBackup);
        mistakes.collect(files::checkAddress);
        mistakes.collect(() -> asUsageError(() -> TransportCheck.checkIfAny(options)));
        mistakes.collect(files::checkCertificate);
        mistakes.collect(
                () -> files.checkTlsFile(Setting.TLS_CA, file -> Pem.read(file).certificates()));
        mistakes.collect(() -> files.checkTlsFile(Setting.TLS_KEYSTORE, files::checkKeystore));
        mistakes.collect(() -> files.checkTlsFile(
                Setting.TLS_TRUSTSTORE, file -> TlsFiles.read(options).authorities()));
        mistakes.throwIfAny();
    }

    private UsageException invalid(Setting setting, String why) {
        SettingValue given = arguments.given(setting);
        return given == null ? new UsageException(setting.option() + ": " + why) : given.invalid(why);
    }

    private void checkDirectory() {
        Path directory = options.directory().toAbsolutePath();
        Path there = directory;
        while (there != null && !Files.exists(there)) {
            there = there.getParent();
        }
        if (there == null || !Files.isDirectory(there)) {
            throw invalid(Setting.DIR, (there == null ? directory : there) + " is not a directory");
        }
        if (!Files.isWritable(there)) {
            throw invalid(Setting.DIR, "this user can't write into " + there);
        }
        asUsageError(() -> {
            PathNames.check(options);
            Node.Engine.choose(options.engine(), directory).check(options);
        });
    }

    /** Runs a check that a node runs when it starts. */
    private static void asUsageError(Runnable check) {
        try {
            check.run();
        } catch (HuckException e) {
            throw new UsageException(String.valueOf(e.getMessage()).replaceFirst("^ERR ", ""));
        }
    }

    private void checkBackup() {
        if (options.restore().isPresent()
                && BackupStore.locate(options.restore().get()).isEmpty()
                && !Files.isReadable(options.restore().get())) {
            throw invalid(Setting.RESTORE, "the file doesn't exist or can't be read");
        }
    }

    /**
     * Checks that the node could listen on its address. The port is not tried, because the running node may be using
     * it.
     */
    private void checkAddress() {
        String host = HostPort.parse(options.address()).orElseThrow().host();
        try {
            InetAddress address = InetAddress.getByName(host);
            if (!address.isAnyLocalAddress() && NetworkInterface.getByInetAddress(address) == null) {
                throw invalid(Setting.ADDR, "no network interface of this machine has this address");
            }
        } catch (UnknownHostException e) {
            throw invalid(Setting.ADDR, "the host is not known");
        } catch (SocketException e) {
            throw invalid(Setting.ADDR, "the network interfaces can't be listed: " + e.getMessage());
        }
    }

    private void checkCertificate() {
        checkTlsFile(Setting.TLS_CERT, file -> {
            Pem certificate = Pem.read(file);
            certificate.certificates().get(0).checkValidity();
            checkTlsFile(Setting.TLS_KEY, key -> Pem.read(key).keyOf(certificate));
        });
    }

    private void checkKeystore(Path file) throws IOException, GeneralSecurityException {
        KeyStoreFile store =
                KeyStoreFile.read(file, options.tlsKeystorePassword().orElse(null));
        ((X509Certificate) store.key().getCertificate()).checkValidity();
    }

    private interface FileCheck {
        void check(Path file) throws IOException, GeneralSecurityException;
    }

    /** Checks a TLS file, if the setting names one, in the same way as the node does when it starts. */
    private void checkTlsFile(Setting setting, FileCheck look) {
        SettingValue given = arguments.given(setting);
        if (given == null) {
            return;
        }
        try {
            look.check(Path.of(given.value()));
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            throw given.invalid("its certificate is not valid now (" + e.getMessage() + ")");
        } catch (IOException | GeneralSecurityException e) {
            throw new UsageException(given.name() + ": " + e.getMessage());
        }
    }
}
