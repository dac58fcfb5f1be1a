package dev.huck.example.clone.migrate;

import dev.huck.common.PathNames;
import dev.huck.common.Texts;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The command line of {@code bin/clone import}, {@code follow}, {@code promote} and {@code export}. */
public final class MigrationCli {
    private static final int HUCK_PORT = 7481;
    private static final int REDIS_PORT = 6379;

    private MigrationCli() {}

    /**
     * Runs {@code import}, {@code follow}, {@code promote} or {@code export}, and exits the process.
     *
     * @param arguments the program's name, followed by the options that {@code --help} lists
     * @param commands creates the table of the clone's commands
     */
    public static void execute(String[] arguments, Supplier<CommandTable> commands) throws InterruptedException {
        // Logging is disabled because the replication library logs each step of its handshake, including a hash of the
        // password.
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
        String program = arguments[0];
        try {
            run(
                    program,
                    Arrays.stream(arguments)
                            .skip(1)
                            .map(MigrationCli::resolveHiddenArgument)
                            .toArray(String[]::new),
                    commands);
            System.exit(0);
        } catch (ParameterException e) {
            fail(program, MigrationException.USAGE, e.getMessage() + "; see " + program + " --help");
        } catch (MigrationException e) {
            fail(program, e.exitCode, MigrationException.reason(e));
        }
    }

    /**
     * Resolves a placeholder argument. The launcher moves arguments that contain passwords into the environment, where
     * other users can't see them.
     */
    private static String resolveHiddenArgument(String argument) {
        return argument.matches("HUCK_ARGUMENT_\\d+") ? System.getenv().getOrDefault(argument, argument) : argument;
    }

    private static void fail(String program, int exitCode, String message) {
        boolean quotesArguments = exitCode == MigrationException.USAGE;
        System.err.println("clone " + program + ": "
                + (quotesArguments ? message.replaceAll("'(\\w+://|--[\\w-]+=)?[^']*:.*@(?!\\])", "'…@") : message));
        System.exit(exitCode);
    }

    private static void run(String program, String[] arguments, Supplier<CommandTable> commands)
            throws InterruptedException {
        boolean follows = program.equals("follow");
        boolean exports = program.equals("export");
        CommandLine line = new CommandLine(
                        switch (program) {
                            case "follow" -> follow();
                            case "export" -> export();
                            case "promote" -> promote();
                            default -> importing();
                        })
                .setExpandAtFiles(false);
        ParseResult given = line.parseArgs(arguments);
        if (given.isUsageHelpRequested()) {
            line.setUsageHelpWidth(110).usage(System.out);
            return;
        }
        List<String> modes = Stream.of("--replace", "--merge", "--switch", "--finish")
                .filter(given::hasMatchedOption)
                .toList();
        if (modes.size() > 1) {
            throw new MigrationException(MigrationException.USAGE, String.join(" and ", modes) + " exclude each other");
        }
        MigrationProgressPrinter printer = new MigrationProgressPrinter(System.out);
        MigrationTargetClient cluster =
                new MigrationTargetClient(nodes(given, exports ? "from" : "to"), printer::print);
        ExistingDataPolicy existingData = modes.contains("--replace")
                ? ExistingDataPolicy.REPLACE
                : modes.contains("--merge") ? ExistingDataPolicy.MERGE : ExistingDataPolicy.REFUSE;
        String[] names = given.matchedPositionalValue(0, new String[0]);
        Set<Omission> without = EnumSet.noneOf(Omission.class);
        without.addAll(List.of(given.matchedOptionValue("--without", new Omission[0])));
        if (exports) {
            Path folder = path(names[0]);
            DumpExporter.export(cluster.withShards(), folder, without, printer);
            return;
        } else if (program.equals("promote")) {
            requireNoEviction(cluster);
            StandbyPromotion.promote(cluster.withShards(), without, printer);
            return;
        } else if (!follows) {
            List<RedisDataFiles> files = Arrays.stream(names)
                    .map(MigrationCli::path)
                    .map(path -> RedisDataFiles.at(path, without))
                    .toList();
            requireNoEviction(cluster);
            new RedisFileImporter(files, existingData, without, cluster.withShards(), commands, printer).run();
            return;
        }
        MigrationSource source = source(
                Arrays.stream(names)
                        .map(url ->
                                ServerEndpoint.parse(url, REDIS_PORT, secret("FROM"), certificates(given, "--from")))
                        .toList(),
                printer);
        requireNoEviction(cluster);
        if (modes.contains("--switch")) {
            new MigrationSwitchover(source, cluster.withShards(), without, printer).run();
        } else if (modes.contains("--finish")) {
            new MigrationSwitchover(source, cluster.withShards(), without, printer).finish();
        } else {
            new LiveRedisImporter(source, existingData, without, cluster.withShards(), commands, printer).run();
        }
    }

    /** The cluster refuses that itself, unless it has an earlier command version or has begun its copy with one. */
    private static void requireNoEviction(MigrationTargetClient cluster) throws InterruptedException {
        // Without a limit, INFO gives the size of the heap.
        boolean hasLimit = cluster.ask("CONFIG", "GET", "maxmemory") instanceof Result.Array pair
                && pair.elements().size() == 2
                && !pair.elements().get(1).asString().equals("0");
        if (hasLimit && !"noeviction".equals(cluster.info("memory").get("maxmemory_policy"))) {
            throw new MigrationException(ReplicatedSettings.EVICTS_COPY
                    + ". Send it CONFIG SET maxmemory 0. If it already has a copy, and evicted_keys in its INFO is not 0, run"
                    + " follow once with --replace");
        }
    }

    private static MigrationSource source(List<ServerEndpoint> servers, MigrationProgressPrinter printer)
            throws InterruptedException {
        SourceRedis first = new SourceRedis(servers.get(0));
        return servers.size() > 1 || first.isHuck()
                ? new HuckSource(new MigrationTargetClient(servers, printer::print))
                : SourceMasters.find(first);
    }

    private static List<ServerEndpoint> nodes(ParseResult given, String side) {
        return Arrays.stream(given.matchedOptionValue("--" + side, new String[] {"127.0.0.1"}))
                .map(node -> ServerEndpoint.parse(
                        node, HUCK_PORT, secret(side.toUpperCase(Locale.ROOT)), certificates(given, "--" + side)))
                .toList();
    }

    private static @Nullable String secret(String side) {
        String password = System.getenv("HUCK_" + side + "_PASSWORD");
        return password == null || password.isEmpty() ? null : password;
    }

    private static MigrationTlsFiles certificates(ParseResult given, String side) {
        return new MigrationTlsFiles(
                path(given, side + "-ca"), path(given, side + "-cert"), path(given, side + "-key"));
    }

    private static @Nullable Path path(ParseResult given, String option) {
        return given.hasMatchedOption(option) ? path(given.matchedOption(option).<String>getValue()) : null;
    }

    private static Path path(String text) {
        String refusal = PathNames.refusal(text);
        if (refusal != null) {
            throw new MigrationException(MigrationException.USAGE, Texts.withoutUrlSecrets(text) + ": " + refusal);
        }
        return Path.of(text);
    }

    private static CommandSpec importing() {
        CommandSpec spec = common(
                "import",
                "FILE",
                "a dump or an append-only file of Redis or Valkey, or a folder of append-only files with their manifest;"
                        + " for a Redis Cluster or an export, one for each master or shard",
                "Copies saved data into a running cluster: all databases, times to live and functions. The whole file is"
                        + " checked first. While it is copied, the cluster refuses other writes.");
        cluster(spec, "--to", "HUCK_TO_PASSWORD");
        flag(spec, "--replace", "delete all the cluster's keys and functions first");
        without(spec, "modules (their data outside of keys), manifest (the other append-only files)");
        flag(spec, "--merge", "add to the cluster's data; keys and libraries of the same names are replaced");
        return spec;
    }

    private static CommandSpec follow() {
        CommandSpec spec = common(
                "follow",
                "URL",
                "redis://[user:password@]host:port; rediss:// for TLS. The password may be in HUCK_FROM_PASSWORD."
                        + " For a Redis Cluster, any of its nodes. For a Huck cluster, one or more of its nodes",
                "Copies a running Redis, Valkey or Huck into a running cluster, and keeps the copy up to date. Until the switch,"
                        + " the cluster refuses other writes. If it is stopped and started again, it resumes where it stopped. If the source"
                        + " no longer has the writes that the cluster lacks, it takes a new copy.");
        cluster(spec, "--to", "HUCK_TO_PASSWORD");
        flag(
                spec,
                "--replace",
                "replace all the cluster's keys and functions, once the copy is complete or needs their memory");
        without(spec, "groups (those that you have created), users, settings, modules (their data outside of keys)");
        tls(spec, "--from", "the source");
        flag(
                spec,
                "--switch",
                "while another follow runs: fence the source, copy its last write, and let the cluster"
                        + " accept writes");
        flag(spec, "--finish", "like --switch, but for a source whose writes you have stopped yourself");
        return spec;
    }

    private static CommandSpec promote() {
        CommandSpec spec = common(
                "promote",
                "Lets a standby whose source is gone accept writes, and says up to when it has the source's writes.");
        cluster(spec, "--to", "HUCK_TO_PASSWORD");
        without(spec, "groups (those that you have created), users, settings");
        return spec;
    }

    private static CommandSpec export() {
        CommandSpec spec = common(
                "export",
                "FOLDER",
                "the folder for the dumps, which is created if necessary",
                "Saves a dump of the cluster or of each shard, a dump of each group that you have created, the users and the"
                        + " settings. The dumps are saved one after another, so stop the writes first if the dumps have to show the same moment.");
        cluster(spec, "--from", "HUCK_FROM_PASSWORD");
        without(spec, "groups (those that you have created), users, settings");
        return spec;
    }

    private static CommandSpec common(String name, String label, String what, String description) {
        return common(name, description)
                .addPositional(PositionalParamSpec.builder()
                        .index(name.equals("export") ? "0" : "0..*")
                        .arity(name.equals("export") ? "1" : "1..*")
                        .required(true)
                        .type(String[].class)
                        .paramLabel(label)
                        .description(what)
                        .build());
    }

    private static CommandSpec common(String name, String description) {
        CommandSpec spec = CommandSpec.create().name("clone " + name);
        spec.usageMessage()
                .description(description, "")
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .footer(
                        "",
                        "Exit codes: 0 done; 1 failed; 2 wrong arguments, or a circle of followers; 3 the cluster has data that only --replace deletes;"
                                + " 4 something would be left behind, see --without.");
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("show this help")
                .build());
        return spec;
    }

    private static void cluster(CommandSpec spec, String side, String passwordVariable) {
        spec.addOption(OptionSpec.builder(side)
                .type(String[].class)
                .arity("1")
                .paramLabel("NODE")
                .description("a node of the cluster, as host:port or URL; 127.0.0.1:" + HUCK_PORT
                        + " if not given. The other"
                        + " nodes are discovered from it. The password may be in " + passwordVariable)
                .build());
        tls(spec, side, "the cluster");
    }

    private static void tls(CommandSpec spec, String side, String whose) {
        file(spec, side + "-ca", "CA certificates for " + whose + " (PEM); default: Java's trust store");
        file(spec, side + "-cert", "the client certificate, if " + whose + " requires one");
        file(spec, side + "-key", "the private key of the client certificate");
    }

    private static void file(CommandSpec spec, String name, String description) {
        spec.addOption(OptionSpec.builder(name)
                .type(String.class)
                .paramLabel("FILE")
                .description(description)
                .build());
    }

    private static void without(CommandSpec spec, String kinds) {
        spec.addOption(OptionSpec.builder("--without")
                .type(Omission[].class)
                .arity("1")
                .splitRegex(",")
                .paramLabel("WHAT")
                .description("go on although these are left behind: " + kinds)
                .build());
    }

    private static void flag(CommandSpec spec, String name, String description) {
        spec.addOption(OptionSpec.builder(name)
                .type(boolean.class)
                .description(description)
                .build());
    }
}
