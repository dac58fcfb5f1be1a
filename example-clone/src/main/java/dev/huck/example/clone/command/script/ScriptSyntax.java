package dev.huck.example.clone.command.script;

import dev.huck.example.clone.command.script.EvalVariant.FirstArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/** Checks the arguments of the commands for scripts, in the order in which Redis does. */
final class ScriptSyntax {
    private ScriptSyntax() {}

    static void checkEval(Command eval, EvalVariant kind) {
        // Redis reports this error before it validates the other arguments.
        if (kind.target == FirstArgument.SHA1 && eval.string(0).length() != 40) {
            throw new CommandException(ScriptCommands.NO_SCRIPT);
        }
        checkKeys(eval);
    }

    static void checkKeys(Command eval) {
        long keys = eval.integer(1);
        if (keys > eval.count() - 2) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        } else if (keys < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
    }

    static void checkKeysOfCall(Command fcall) {
        try {
            fcall.integer(1);
        } catch (CommandException e) {
            throw new CommandException("ERR Bad number of keys provided");
        }
        checkKeys(fcall);
    }

    static void checkFlush(Command flush) {
        if (flush.count() == 2 && !flush.is(1, "sync") && !flush.is(1, "async")) {
            throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
    }
}
