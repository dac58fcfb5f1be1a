package dev.huck.simulator.core;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * Formats messages, effects and states of a consensus core as readable text, one line each. Positions are written
 * {@code index/term}.
 */
public final class RaftTranscriptFormatter {
    private final LongFunction<String> names;

    /**
     * @param names returns the name of a store id
     */
    public RaftTranscriptFormatter(LongFunction<String> names) {
        this.names = names;
    }

    private String name(long id) {
        return id == 0 ? "nobody" : names.apply(id);
    }

    private static String at(LogPosition position) {
        return position.index() + "/" + position.term();
    }

    /** Formats a message as sender, receiver and content. */
    public String message(RaftMessage message) {
        String head = name(message.from()) + ">" + name(message.to()) + " ";
        if (message instanceof RaftMessage.PreVote ask) {
            return head + "PreVote term=" + ask.term() + " last=" + at(ask.last());
        } else if (message instanceof RaftMessage.PreVoteReply reply) {
            return head + "PreVoteReply term=" + reply.term() + (reply.granted() ? " granted" : " refused")
                    + " committed=" + at(reply.committed());
        } else if (message instanceof RaftMessage.RequestVote ask) {
            return head + "RequestVote term=" + ask.term() + " last=" + at(ask.last())
                    + (ask.transfer() ? " transfer" : "");
        } else if (message instanceof RaftMessage.VoteReply reply) {
            return head + "VoteReply term=" + reply.term() + (reply.granted() ? " granted" : " refused");
        } else if (message instanceof RaftMessage.Append append) {
            return head + "Append term=" + append.term() + stream(append.stream(), append.round()) + " previous="
                    + at(append.previous()) + " entries=" + entries(append.entries()) + " commit=" + append.commit();
        } else if (message instanceof RaftMessage.AppendReply reply) {
            return head + "AppendReply term=" + reply.term() + stream(reply.stream(), reply.round())
                    + (reply.accepted() ? " match=" + reply.match() : " conflict hint=" + at(reply.hint()))
                    + (reply.nonce() == 0 ? "" : " recovering");
        } else if (message instanceof RaftMessage.InstallSnapshot install) {
            return head + "InstallSnapshot term=" + install.term()
                    + (install.leader() == install.from() ? "" : " for " + name(install.leader()))
                    + stream(install.stream(), install.round())
                    + " covers=" + at(install.position())
                    + (install.offset() == 0 && install.bytes().length == install.total()
                            ? " whole"
                            : " offset=" + install.offset() + " of " + install.total());
        } else if (message instanceof RaftMessage.ServeChunk request) {
            return head + "ServeChunk term=" + request.term() + stream(request.stream(), request.round()) + " to "
                    + name(request.peer())
                    + (request.position().index() == 0 ? "" : " covers=" + at(request.position()))
                    + " offset=" + request.offset() + " after=" + request.base();
        } else if (message instanceof RaftMessage.ChunkUnavailable none) {
            return head + "ChunkUnavailable term=" + none.term() + " to " + name(none.peer())
                    + (none.reading() ? " reading" : "");
        } else if (message instanceof RaftMessage.SnapshotReply reply) {
            return head + "SnapshotReply term=" + reply.term() + stream(reply.stream(), reply.round()) + " covers="
                    + at(reply.position()) + (reply.done() ? " done match=" + reply.match() : " next=" + reply.next());
        } else if (message instanceof RaftMessage.TimeoutNow timeout) {
            return head + "TimeoutNow term=" + timeout.term();
        } else if (message instanceof RaftMessage.RecoveryTarget answer) {
            return head + "RecoveryTarget term=" + answer.term() + " index=" + answer.index();
        } else if (message instanceof RaftMessage.RecoveryQuery asked) {
            return head + "RecoveryQuery term=" + asked.term();
        } else if (message instanceof RaftMessage.RecoveryQueryReply reply) {
            return head + "RecoveryQueryReply term=" + reply.term() + (reply.recovering() ? " recovering" : "")
                    + (reply.hearsLeader() ? " hears-leader" : "") + " last=" + at(reply.last());
        }
        return head + message;
    }

    /** Formats a replication stream's number as {@code term.counter}, followed by the heartbeat round. */
    private static String stream(long stream, long round) {
        return " stream=" + (stream >> 24) + "." + (stream & 0xFF_FFFF) + " round=" + round;
    }

    /** Formats the positions and contents of entries. */
    public String entries(List<LogEntry> entries) {
        List<String> all = new ArrayList<>();
        for (LogEntry entry : entries) {
            all.add(entry.index() + "/" + entry.term() + ":" + content(entry));
        }
        return "[" + String.join(" ", all) + "]";
    }

    private String content(LogEntry entry) {
        byte[] payload = entry.payload();
        return switch (LogEntryCodec.type(payload)) {
            case LogEntryCodec.NOOP -> "noop";
            case LogEntryCodec.COMMANDS ->
                String.join(
                        "+",
                        LogEntryCodec.commands(payload).stream()
                                .map(Command::name)
                                .toList());
            case LogEntryCodec.CONFIGURATION -> configuration(LogEntryCodec.configuration(entry.index(), payload));
            default -> "type" + LogEntryCodec.type(payload);
        };
    }

    /** Formats the members of a configuration, with the status of each member that is not a plain voter. */
    public String configuration(Configuration configuration) {
        List<String> all = new ArrayList<>();
        for (Member member : configuration.members()) {
            String part = member.votingStatus().name().toLowerCase(Locale.ROOT);
            all.add(name(member.storeId()) + (part.equals("voter") ? "" : ":" + part));
        }
        return "{" + String.join(",", all) + "}";
    }

    /** Formats the parts of a disk write, in the order in which they are executed. */
    public String write(RaftEffect.Persist write) {
        List<String> parts = new ArrayList<>();
        HardState hard = write.hardState();
        if (hard != null) {
            parts.add("term=" + hard.term() + " vote=" + name(hard.vote()));
        }
        LogPosition reset = write.reset();
        if (reset != null) {
            parts.add("reset=" + at(reset));
        }
        if (write.truncateFrom() > 0) {
            parts.add("truncate=" + write.truncateFrom());
        }
        if (!write.entries().isEmpty()) {
            parts.add(entries(write.entries()));
        }
        if (write.compactThrough() > 0) {
            parts.add("compact=" + write.compactThrough());
        }
        return String.join(" ", parts);
    }

    public String effect(RaftEffect effect) {
        if (effect instanceof RaftEffect.Send send) {
            return "send " + message(send.message());
        } else if (effect instanceof RaftEffect.SendAfterPersist after) {
            return "send after write " + after.sequence() + " " + message(after.message());
        } else if (effect instanceof RaftEffect.Persist persist) {
            return "write " + persist.sequence() + ": " + write(persist);
        } else if (effect instanceof RaftEffect.Apply apply) {
            return "apply " + entries(apply.entries());
        } else if (effect instanceof RaftEffect.Proposed proposed) {
            return "proposed at " + at(proposed.position());
        } else if (effect instanceof RaftEffect.Rejected rejected) {
            return "rejected " + rejected.reason();
        } else if (effect instanceof RaftEffect.ReadReady ready) {
            return "read may be answered at " + ready.index();
        } else if (effect instanceof RaftEffect.RoleChanged changed) {
            return changed.role().name().toLowerCase(Locale.ROOT) + " term=" + changed.term() + " leader="
                    + name(changed.leader());
        } else if (effect instanceof RaftEffect.ConfigurationChanged changed) {
            return "configuration " + configuration(changed.configuration());
        } else if (effect instanceof RaftEffect.MembershipChangeEnded changed) {
            return "change "
                    + (changed.reason() != null
                            ? "refused " + changed.reason()
                            : changed.outcomeKnown() ? "done" : "outcome unknown");
        } else if (effect instanceof RaftEffect.ReadSnapshotChunk read) {
            return "read snapshot for " + name(read.peer()) + " from " + read.offset();
        } else if (effect instanceof RaftEffect.StoreSnapshotChunk store) {
            return "store snapshot " + at(store.position()) + " offset=" + store.offset();
        } else if (effect instanceof RaftEffect.RestoreStateMachine restore) {
            return "machine restarts from " + at(restore.position());
        }
        if (effect instanceof RaftEffect.EndRecovery) {
            return "recovery ends";
        } else if (effect instanceof RaftEffect.RecoveryWaiting waits) {
            return "recovering, waits for "
                    + (waits.silent().isEmpty()
                            ? "a leader"
                            : String.join(
                                    ",", waits.silent().stream().map(this::name).toList()));
        } else if (effect instanceof RaftEffect.DataLossAccepted given) {
            return "recovery given up: votes for logs up to " + at(given.best());
        }
        return effect.toString();
    }

    /** Formats a core's role, term, log, commit index and durable state. */
    public String state(Raft raft, DurableState durable) {
        return raft.role().name().toLowerCase(Locale.ROOT) + " term=" + raft.term() + " vote=" + name(raft.vote())
                + " leader=" + name(raft.leader()) + " log=" + log(raft) + " commit=" + raft.commitIndex()
                + " durable=" + durable.hardState().term() + ","
                + name(durable.hardState().vote()) + ","
                + at(durable.last());
    }

    /** Formats the log as its base and ranges of terms: {@code 3-5/2} means entries 3 to 5 of term 2. */
    private static String log(Raft raft) {
        StringBuilder text = new StringBuilder();
        long base = raft.base().index();
        if (base > 0) {
            text.append('(').append(at(raft.base())).append(')');
        }
        long from = base + 1;
        for (long index = base + 1; index <= raft.last().index(); index++) {
            if (index == raft.last().index() || raft.termAt(index + 1) != raft.termAt(index)) {
                text.append(text.isEmpty() ? "" : ",")
                        .append(from == index ? "" : from + "-")
                        .append(index)
                        .append('/')
                        .append(raft.termAt(index));
                from = index + 1;
            }
        }
        return text.isEmpty() ? "-" : text.toString();
    }
}
