package dev.huck.raft.api;

import dev.huck.raft.api.command.CommandArgument;
import java.util.List;

/**
 * How many arguments a command takes, not counting its name.
 *
 * @param least the minimum number of arguments
 * @param most the maximum number of arguments; {@link Integer#MAX_VALUE} for no limit
 */
public record Arity(int least, int most) {

    /** Rejects a negative minimum, and a maximum below the minimum. */
    public Arity {
        if (least < 0 || most < least) {
            throw new IllegalArgumentException("invalid arity: " + least + " to " + most);
        }
    }

    /**
     * Returns the arity of a command with a fixed number of arguments.
     *
     * @param count the number of arguments, 0 or more
     * @return the arity
     */
    public static Arity arity(int count) {
        return new Arity(count, count);
    }

    /**
     * Returns the arity of a command whose number of arguments lies in a range.
     *
     * @param least the minimum
     * @param most the maximum
     * @return the arity
     */
    public static Arity arity(int least, int most) {
        return new Arity(least, most);
    }

    /**
     * Returns the arity of a command with a minimum number of arguments and no maximum.
     *
     * @param least the minimum
     * @return the arity
     */
    public static Arity atLeast(int least) {
        return new Arity(least, Integer.MAX_VALUE);
    }

    /** Computes the minimum and maximum number of words that a sequence of declared arguments can take. */
    static Arity of(List<CommandArgument> arguments) {
        int least = 0;
        long most = 0;
        for (CommandArgument argument : arguments) {
            Arity one = of(argument);
            least += one.least;
            most += one.most;
        }
        return new Arity(least, (int) Math.min(most, Integer.MAX_VALUE));
    }

    private static Arity of(CommandArgument argument) {
        Arity words = switch (argument.kind()) {
            case STRING, TOKEN -> arity(1);
            case BLOCK -> of(argument.parts());
            case ONE_OF -> {
                List<Arity> each = argument.parts().stream().map(Arity::of).toList();
                yield arity(
                        each.stream().mapToInt(Arity::least).min().orElse(0),
                        each.stream().mapToInt(Arity::most).max().orElse(0));
            }
        };
        int token = argument.token().isEmpty() || argument.kind() == CommandArgument.Kind.TOKEN ? 0 : 1;
        boolean unlimited = argument.multiple() || words.most == Integer.MAX_VALUE;
        return new Arity(
                argument.optional() ? 0 : words.least + token, unlimited ? Integer.MAX_VALUE : words.most + token);
    }

    /**
     * Whether the command accepts the given number of arguments.
     *
     * @param count the number of arguments, not counting the command's name
     * @return true if the number is within the range
     */
    public boolean accepts(int count) {
        return count >= least && count <= most;
    }

    /**
     * The arity as Redis's {@code COMMAND} reports it: including the name, and negative for "or more".
     *
     * @return the number
     */
    public int redis() {
        return least == most ? least + 1 : -(least + 1);
    }
}
