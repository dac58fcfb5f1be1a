package dev.huck.raft.api;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Says that a {@link Feed} can't continue after a position, because the consumer is too late or the cluster was restored. */
public final class FeedPositionException extends CommandException {
    private static final long serialVersionUID = 1;
    private static final Pattern ERROR = Pattern.compile("(TRIMMED|UNDONE) (\\d+) .*");

    private final boolean isUndone;
    private final long resumeAfter;

    private FeedPositionException(Matcher error) {
        super(error.group());
        isUndone = error.group(1).equals("UNDONE");
        resumeAfter = Long.parseLong(error.group(2));
    }

    /** Returns the exception for an error reply of a {@code RAFT FEED} command. */
    static CommandException forError(String error) {
        Matcher matcher = ERROR.matcher(error);
        return matcher.matches() ? new FeedPositionException(matcher) : new CommandException(error);
    }

    /**
     * Tells the two causes apart.
     *
     * @return true if the feed has no event at the position, as after a restore from an older backup; false if the feed has
     *     deleted events that the consumer has not read
     */
    public boolean isUndone() {
        return isUndone;
    }

    /**
     * The nearest position after which the feed can be read.
     *
     * @return the position of the last event before the undone one, or of the last deleted event; 0 if there is none
     */
    public long resumeAfter() {
        return resumeAfter;
    }
}
