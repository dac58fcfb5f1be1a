package dev.huck.raft.api;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Makes a command fail: the message is sent to the client as the error reply. It has no stack trace, because it is a
 * result and not a bug.
 */
public class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * The maximum number of bytes of the command's name, and of all arguments together, that Redis quotes in an error.
     */
    private static final int MAX_QUOTED_BYTES = 128;

    /**
     * Creates an error reply.
     *
     * @param message starts with an error code in capitals, as in {@code ERR syntax error}
     */
    public CommandException(String message) {
        super(message, null, false, false);
    }

    /**
     * The error for a command that does not exist, with Redis's text.
     *
     * @param command the command
     * @return the exception
     */
    public static CommandException unknown(Command command) {
        StringBuilder text = new StringBuilder("ERR unknown command '")
                .append(truncated(command.typedName()))
                .append("', with args beginning with: ");
        int shown = 0;
        for (int i = 0; i < command.count() && shown < MAX_QUOTED_BYTES; i++) {
            ByteBuffer argument = command.buffer(i);
            text.append('\'')
                    .append(truncated(argument, MAX_QUOTED_BYTES - shown))
                    .append("' ");
            shown += argument.position() + 3;
        }
        return new CommandException(text.toString());
    }

    /**
     * The error for an unknown subcommand, with Redis's text.
     *
     * @param command the command, with at least one argument
     * @return the exception
     */
    public static CommandException unknownSubcommand(Command command) {
        return unknownSubcommand(command.name(), command, 0);
    }

    /**
     * The error for an unknown subcommand, at any depth.
     *
     * @param name the full name of the parent command, such as {@code client}
     */
    static CommandException unknownSubcommand(String name, Command command, int argument) {
        return new CommandException("ERR unknown subcommand '" + truncated(command.buffer(argument), MAX_QUOTED_BYTES)
                + "'. Try " + truncated(name.toUpperCase(Locale.ROOT).replace('|', ' ')) + " HELP.");
    }

    /**
     * The error for a wrong number of arguments, with Redis's text.
     *
     * @param command the command
     * @return the exception
     */
    public static CommandException wrongNumberOfArguments(Command command) {
        return wrongNumberOfArguments(command.name());
    }

    /**
     * The error for a wrong number of arguments, given the name of a command or of a subcommand such as
     * {@code client|setname}.
     */
    static CommandException wrongNumberOfArguments(String name) {
        return new CommandException("ERR wrong number of arguments for '" + truncated(name) + "' command");
    }

    /**
     * The error for invalid arguments, with Redis's text.
     *
     * @return the exception
     */
    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    /**
     * Truncates a word at a zero byte or at the length limit, as Redis does in errors, but without splitting a
     * character.
     *
     * @param word the word; its position is moved past the returned part
     */
    private static CharBuffer truncated(ByteBuffer word, int maxBytes) {
        int end = 0;
        while (end < maxBytes && end < word.limit() && word.get(end) != 0) {
            end++;
        }
        boolean cut = end == maxBytes;
        CharBuffer text = CharBuffer.allocate(end);
        StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .decode(word.slice(0, end), text, !cut);
        word.position(end);
        return text.flip();
    }

    private static CharBuffer truncated(String word) {
        return truncated(ByteBuffer.wrap(word.getBytes(StandardCharsets.UTF_8)), MAX_QUOTED_BYTES);
    }
}
