package dev.huck.runtime.message;

/** A visitor with one method for each type of {@link RaftMessage}, so that the compiler detects a handler that misses a type. */
public interface RaftMessageHandler {
    void on(RaftMessage.PreVote request);

    void on(RaftMessage.PreVoteReply reply);

    void on(RaftMessage.RequestVote request);

    void on(RaftMessage.VoteReply reply);

    void on(RaftMessage.Append append);

    void on(RaftMessage.AppendReply reply);

    void on(RaftMessage.ServeChunk request);

    void on(RaftMessage.ChunkUnavailable answer);

    void on(RaftMessage.InstallSnapshot piece);

    void on(RaftMessage.SnapshotReply reply);

    void on(RaftMessage.TimeoutNow order);

    void on(RaftMessage.RecoveryTarget answer);

    void on(RaftMessage.RecoveryQuery question);

    void on(RaftMessage.RecoveryQueryReply answer);

    void on(RaftMessage.FetchEntries request);

    void on(RaftMessage.FetchEntriesReply answer);

    void on(RaftMessage.ReadIndexRequest request);

    void on(RaftMessage.ReadIndexReply reply);
}
