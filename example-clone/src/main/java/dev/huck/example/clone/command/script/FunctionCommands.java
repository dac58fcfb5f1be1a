package dev.huck.example.clone.command.script;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.common.Glob;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.ScriptEngine.Function;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code FUNCTION} subcommands, which manage function libraries. Libraries are replicated like keys, and
 * {@link ScriptCommands} calls their functions.
 */
final class FunctionCommands {
    private final ScriptCommands scripts;
    private final FunctionRegistry libraries;
    private final CommandHeapGuard memoryGuard;

    FunctionCommands(ScriptCommands scripts, FunctionRegistry libraries, CommandHeapGuard memoryGuard) {
        this.memoryGuard = memoryGuard;
        this.scripts = scripts;
        this.libraries = libraries;
    }

    void declare(CommandTable.Builder table) {
        table.container("function", "Commands for libraries of functions.");
        table.write(
                "function|load",
                atLeast(2),
                this::load,
                spec -> spec.flags("denyoom", "noscript")
                        .check(FunctionCommands::checkLoad)
                        .help("Adds a library, and returns its name.", "[REPLACE]", "function-code"));
        table.write(
                "function|delete",
                arity(2),
                this::delete,
                spec -> spec.flags("noscript").help("Removes a library.", "library-name"));
        table.write(
                "function|flush",
                atLeast(1),
                this::flush,
                spec -> spec.flags("noscript")
                        .check(FunctionCommands::checkFlush)
                        .help("Removes all libraries.", "[ASYNC|SYNC]"));
        table.read(
                "function|list",
                atLeast(1),
                this::list,
                spec -> CommandSpec.of("function|list", atLeast(1))
                        .flags("noscript")
                        .help("Returns the libraries.", "[LIBRARYNAME library-name-pattern]", "[WITHCODE]"));
        table.read(
                "function|stats",
                arity(1),
                this::stats,
                spec -> CommandSpec.of("function|stats", arity(1))
                        .flags("noscript", "allow_busy")
                        .help("Returns how many libraries and functions there are."));
        table.read(
                "function|dump",
                arity(1),
                this::dump,
                spec -> CommandSpec.of("function|dump", arity(1))
                        .flags("noscript")
                        .help("Returns all libraries as bytes for FUNCTION RESTORE."));
        table.write(
                "function|restore",
                atLeast(2),
                this::restore,
                spec -> spec.flags("denyoom", "noscript")
                        .check(FunctionCommands::checkRestore)
                        .help(
                                "Adds the libraries that FUNCTION DUMP has returned.",
                                "serialized-value",
                                "[FLUSH|APPEND|REPLACE]"));
        table.local(
                "function|kill",
                arity(1),
                (command, reply) -> reply.error("NOTBUSY No scripts in execution right now."),
                spec -> spec.flags("noscript", "allow_busy")
                        .help("Does nothing: a function that takes too long ends by itself."));
    }

    private static void checkLoad(Command load) {
        for (int i = 1; i < load.count() - 1; i++) {
            if (!load.is(i, "replace") || i > 1) {
                throw new CommandException("ERR Unknown option given: " + load.string(i));
            }
        }
    }

    private static void checkFlush(Command flush) {
        if (flush.count() > 2) {
            throw new CommandException(
                    "ERR unknown subcommand or wrong number of arguments for 'flush'. Try FUNCTION HELP.");
        } else if (flush.count() == 2 && !flush.is(1, "sync") && !flush.is(1, "async")) {
            throw new CommandException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        }
    }

    private static void checkRestore(Command restore) {
        if (restore.count() > 3) {
            throw new CommandException(
                    "ERR unknown subcommand or wrong number of arguments for 'restore'. Try FUNCTION HELP.");
        } else if (restore.count() == 3
                && !restore.is(2, "flush")
                && !restore.is(2, "append")
                && !restore.is(2, "replace")) {
            throw new CommandException(
                    "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        }
    }

    private void load(WriteContext context, Command command, Reply reply) throws IOException {
        CommandVersionGate.requireScripts(context.version(), command);
        byte[] source = command.bytes(command.count() - 1);
        memoryGuard.checkSource(context, source);
        boolean replaces = command.count() > 2;
        libraries.check(FunctionLibrary.LibraryHeader.of(source).name(), replaces);
        FunctionLibrary library = scripts.library(source, ScriptCommands.revision(context));
        libraries.add(List.of(library), replaces, false);
        scripts.recentChanges()
                .onChanged(
                        library.name(), command, new Result.Bulk(library.name().getBytes(StandardCharsets.UTF_8)));
        reply.text(library.name());
    }

    private void delete(WriteContext context, Command command, Reply reply) {
        if (!libraries.remove(command.string(1))) {
            throw new CommandException("ERR Library not found");
        }
        scripts.recentChanges().onChanged(command.string(1), command, new Result.Simple("OK"));
        reply.ok();
    }

    private void flush(WriteContext context, Command command, Reply reply) {
        libraries.clear();
        scripts.recentChanges().onAllChanged(command);
        reply.ok();
    }

    private void list(ReadContext context, Command command, Reply reply) {
        byte[] pattern = null;
        boolean withCode = false;
        for (int i = 1; i < command.count(); i++) {
            if (!withCode && command.is(i, "withcode")) {
                withCode = true;
            } else if (pattern == null && command.is(i, "libraryname")) {
                if (++i == command.count()) {
                    throw new CommandException("ERR library name argument was not given");
                }
                pattern = command.bytes(i);
            } else {
                throw new CommandException("ERR Unknown argument " + command.string(i));
            }
        }
        List<FunctionLibrary> found = new ArrayList<>();
        for (FunctionLibrary library : libraries.all()) {
            if (pattern == null || matches(pattern, library.name())) {
                found.add(library);
            }
        }
        reply.array(found.size());
        for (FunctionLibrary library : found) {
            describe(library, withCode, reply);
        }
    }

    private static boolean matches(byte[] pattern, String name) {
        return new Glob(pattern).matches(name.getBytes(StandardCharsets.UTF_8));
    }

    private static void describe(FunctionLibrary library, boolean withCode, Reply reply) {
        reply.map(withCode ? 4 : 3);
        reply.text("library_name");
        reply.text(library.name());
        reply.text("engine");
        reply.text("LUA");
        reply.text("functions");
        reply.array(library.functions().size());
        for (Function function : library.functions()) {
            reply.map(3);
            reply.text("name");
            reply.text(function.name());
            reply.text("description");
            if (function.description() == null) {
                reply.nil();
            } else {
                reply.text(function.description());
            }
            reply.text("flags");
            reply.set(function.flags().size());
            function.flags().forEach(reply::simple);
        }
        if (withCode) {
            reply.text("library_code");
            reply.bulk(library.source());
        }
    }

    private void stats(ReadContext context, Command command, Reply reply) {
        reply.map(2);
        reply.text("running_script");
        reply.nil();
        reply.text("engines");
        reply.map(1);
        reply.text("LUA");
        reply.map(2);
        reply.text("libraries_count");
        reply.integer(libraries.all().size());
        reply.text("functions_count");
        reply.integer(libraries.all().stream()
                .mapToInt(library -> library.functions().size())
                .sum());
    }

    private void dump(ReadContext context, Command command, Reply reply) {
        reply.bulk(FunctionDumpFormat.write(libraries.all()));
    }

    private void restore(WriteContext context, Command command, Reply reply) throws IOException {
        CommandVersionGate.requireScripts(context.version(), command);
        List<FunctionLibrary> restored = new ArrayList<>();
        for (byte[] source : FunctionDumpFormat.read(
                command.bytes(1), memoryGuard.maxStringBytes(), CommandVersionGate.acceptsRedis810Payloads(context))) {
            memoryGuard.checkSource(context, source);
            restored.add(scripts.library(source, ScriptCommands.revision(context)));
        }
        libraries.add(
                restored,
                command.count() > 2 && command.is(2, "replace"),
                command.count() > 2 && command.is(2, "flush"));
        scripts.recentChanges().onAllChanged(command);
        reply.ok();
    }
}
