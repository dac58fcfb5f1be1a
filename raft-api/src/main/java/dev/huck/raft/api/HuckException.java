package dev.huck.raft.api;

import org.jspecify.annotations.Nullable;

/**
 * A failure of a node or of a request to it. The subclass tells whether the request may have taken effect. The message
 * says what happened and what to do, and starts with the error code that a network client would see.
 */
public abstract sealed class HuckException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private HuckException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** This node is not the leader. The request had no effect and never will. */
    public static final class NotLeader extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports that this node is not the leader.
         *
         * @param message includes the leader's address if known
         */
        public NotLeader(String message) {
            super(message, null);
        }
    }

    /** A limit is reached or another change is in progress; retry later. The request had no effect and never will. */
    public static final class Busy extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports that the node can't take the request at the moment.
         *
         * @param message the reason
         */
        public Busy(String message) {
            super(message, null);
        }
    }

    /** The request is invalid and had no effect. */
    public static final class Rejected extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports an invalid request.
         *
         * @param message the reason
         */
        public Rejected(String message) {
            super(message, null);
        }
    }

    /** The request may have taken effect: check before you retry. */
    public static final class OutcomeUnknown extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports a request whose outcome is unknown.
         *
         * @param message what is known about the request
         */
        public OutcomeUnknown(String message) {
            super(message, null);
        }
    }

    /** The node has stopped. */
    public static final class Stopped extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports that the node has stopped.
         *
         * @param message the reason
         */
        public Stopped(String message) {
            super(message, null);
        }
    }

    /** The disk failed or its data is unusable. The node stops or does not start. */
    public static final class StorageFailed extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports a disk failure or unusable data.
         *
         * @param message names the file and what to do
         * @param cause the underlying error, if any
         */
        public StorageFailed(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The node can't start with these options or this directory. Nothing was changed. */
    public static final class StartFailed extends HuckException {
        private static final long serialVersionUID = 1;

        /**
         * Reports that the node can't start.
         *
         * @param message says what the operator must change
         * @param cause the underlying error, if any
         */
        public StartFailed(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
