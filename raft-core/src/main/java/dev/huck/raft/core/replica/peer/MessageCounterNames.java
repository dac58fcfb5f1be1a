package dev.huck.raft.core.replica.peer;

import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.JoinMessage;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;
import java.util.Map;
import java.util.Objects;

/**
 * The names of the counters of one type of peer message. {@code RAFTSTATS} shows these names, so they must not change
 * when a message class is renamed.
 */
record MessageCounterNames(String sent, String received) {
    private static final Map<Class<?>, MessageCounterNames> BY_TYPE = Map.ofEntries(
            named(RaftMessage.PreVote.class, "pre_vote"),
            named(RaftMessage.PreVoteReply.class, "pre_vote_reply"),
            named(RaftMessage.RequestVote.class, "request_vote"),
            named(RaftMessage.VoteReply.class, "vote_reply"),
            named(RaftMessage.Append.class, "append"),
            named(RaftMessage.AppendReply.class, "append_reply"),
            named(RaftMessage.ServeChunk.class, "serve_chunk"),
            named(RaftMessage.ChunkUnavailable.class, "no_chunk"),
            named(RaftMessage.InstallSnapshot.class, "install_snapshot"),
            named(RaftMessage.SnapshotReply.class, "snapshot_reply"),
            named(RaftMessage.TimeoutNow.class, "timeout_now"),
            named(RaftMessage.RecoveryTarget.class, "catch_up"),
            named(RaftMessage.RecoveryQuery.class, "query"),
            named(RaftMessage.RecoveryQueryReply.class, "query_reply"),
            named(RaftMessage.FetchEntries.class, "fetch"),
            named(RaftMessage.FetchEntriesReply.class, "fetched"),
            named(RaftMessage.ReadIndexRequest.class, "read_index_request"),
            named(RaftMessage.ReadIndexReply.class, "read_index_reply"),
            named(JoinMessage.JoinRequest.class, "join_request"),
            named(JoinMessage.ConfirmJoin.class, "confirm"),
            named(JoinMessage.JoinReply.class, "join_reply"),
            named(JoinMessage.JoinInvitation.class, "invitation"),
            named(JoinMessage.OutdatedIncarnation.class, "outdated"),
            named(ForwardingMessage.OpenLink.class, "forwarding_open"),
            named(ForwardingMessage.LinkOpened.class, "forwarding_opened"),
            named(ForwardingMessage.CommandBatch.class, "forwarding_commands"),
            named(ForwardingMessage.ReplyBatch.class, "forwarding_answers"),
            named(ForwardingMessage.LinkClosed.class, "forwarding_closed"),
            named(ForwardingMessage.OutstandingCommands.class, "forwarding_expected"),
            named(ForwardingMessage.ClientDisconnected.class, "forwarding_left"),
            named(DigestMessage.DigestReport.class, "comparison_report"),
            named(DigestMessage.DigestRequest.class, "comparison_question"),
            named(DigestMessage.DigestReply.class, "comparison_answer"),
            named(DigestMessage.ChecksumRequest.class, "checksum_request"),
            named(DigestMessage.ChecksumReply.class, "checksum_reply"),
            named(DigestMessage.ChosenStateRequest.class, "chosen_state_request"),
            named(DigestMessage.ChosenStateChunk.class, "chosen_state_chunk"),
            named(MemberStatusMessage.StatusRequest.class, "roll_call_question"),
            named(MemberStatusMessage.StatusReply.class, "roll_call_answer"),
            named(TransportMessage.TransportRequest.class, "transport_request"),
            named(TransportMessage.TransportReply.class, "transport_reply"),
            named(BootstrapAnnouncement.class, "introduction"));

    static MessageCounterNames of(Class<?> messageType) {
        return Objects.requireNonNull(BY_TYPE.get(messageType), "this type of message has no counters");
    }

    private static Map.Entry<Class<?>, MessageCounterNames> named(Class<? extends PeerMessage> type, String name) {
        return Map.entry(type, new MessageCounterNames("sent_" + name, "received_" + name));
    }
}
