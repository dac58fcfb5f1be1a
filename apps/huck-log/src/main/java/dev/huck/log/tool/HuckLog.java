package dev.huck.log.tool;

import dev.huck.raft.api.HuckException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Reader;
import java.lang.module.ModuleDescriptor;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Inspects and changes the directory of a stopped node. Exit codes: 0 no problems; 1 something is damaged; 2 invalid
 * command line, or the directory can't be used.
 */
@Command(
        name = "huck-log",
        description = {"Inspects and changes the directory of a stopped node.", ""},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            DirectoryInfoCommand.class,
            VerifyCommand.class,
            DumpLogCommand.class,
            ListCommandsCommand.class,
            PrintTableCommand.class,
            RepairCommand.class,
            ConvertLogCommand.class,
            ForceConfigCommand.class
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "DIR is the directory that the node was started with (--dir). The node must be stopped.",
            "info and verify also read a backup file, see RAFT SNAPSHOT READ, and a folder of RAFT GROUP BACKUP.",
            "info, verify, dump and commands also read a folder of backups (--backup-dir), even while nodes run.",
            "Exit codes: 0 no problems; 1 something is damaged; 2 invalid command line, DIR can't be used, or you did not confirm."
        })
public final class HuckLog {
    static final int EXIT_OK = 0;
    static final int EXIT_DAMAGED = 1;
    static final int EXIT_UNUSABLE = 2;

    private static final String LOGBACK_CONFIG_PROPERTY = "logback.configurationFile";

    /** An instance with empty input, which never confirms a change. */
    static final HuckLog WITHOUT_INPUT = new HuckLog(new BufferedReader(Reader.nullReader()));

    private final BufferedReader in;

    private HuckLog(BufferedReader in) {
        this.in = in;
    }

    /** Returns the reader from which confirmations are read. */
    BufferedReader in() {
        return in;
    }

    /**
     * Runs a subcommand and exits with its exit code.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        if (System.getProperty(LOGBACK_CONFIG_PROPERTY) == null) {
            System.setProperty(LOGBACK_CONFIG_PROPERTY, "huck-log-logback.xml");
        }
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.exit(run(in, System.out, System.err, arguments));
    }

    /** Runs a command and returns its exit code. */
    static int run(BufferedReader in, PrintStream out, PrintStream err, String... arguments) {
        // Output is always UTF-8, whatever charset the JVM assumes for the terminal. Only control characters are
        // escaped.
        PrintWriter output = new PrintWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
        PrintWriter errors = new PrintWriter(new OutputStreamWriter(err, StandardCharsets.UTF_8), true);
        CommandLine line = new CommandLine(new HuckLog(in))
                .setOut(output)
                .setErr(errors)
                .setExpandAtFiles(false)
                .setUsageHelpAutoWidth(true)
                .setExecutionExceptionHandler((problem, command, parsed) -> {
                    output.flush();
                    if (!(problem instanceof HuckException)) {
                        problem.printStackTrace(errors); // This is a bug, so the stack trace is needed.
                        return EXIT_UNUSABLE;
                    }
                    errors.println("huck-log: " + messageWithoutCode(problem));
                    return problem instanceof HuckException.StorageFailed ? EXIT_DAMAGED : EXIT_UNUSABLE;
                });
        String version = "huck-log " + version() + " on Java " + Runtime.version();
        line.getCommandSpec().version(version);
        line.getSubcommands()
                .values()
                .forEach(command -> command.getCommandSpec().version(version));
        int code = line.execute(arguments);
        output.flush();
        return code;
    }

    private static String version() {
        ModuleDescriptor module = HuckLog.class.getModule().getDescriptor();
        String version = module == null
                ? HuckLog.class.getPackage().getImplementationVersion()
                : module.rawVersion().orElse(null);
        return version == null ? "(unknown)" : version;
    }

    /** An exception's message without the error code, which is meant for clients. */
    private static String messageWithoutCode(Exception problem) {
        String message = String.valueOf(problem.getMessage());
        return message.startsWith("ERR ") ? message.substring(4) : message;
    }
}
