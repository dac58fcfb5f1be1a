package dev.huck.example.clone.migrate;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What {@code follow} records about the source in the cluster, which shows it as {@code standby_source} in {@code INFO follow}.
 *
 * @param identities the cluster id of a Huck source, or the run id of each Redis master; none if nothing is recorded
 * @param addresses some addresses of the source
 * @param upstream the cluster ids and replication IDs of all that the source itself followed when this was recorded
 * @param omissions what the cluster lacked of the source when this was recorded, for {@code promote}
 */
record SourceRecord(
        List<String> identities, List<String> addresses, List<String> upstream, Map<Omission, String> omissions) {
    /** Parses the result of {@link #toString}. */
    static SourceRecord of(String text) {
        String[] lists = (text + "   ").split(" ", 4);
        return new SourceRecord(words(lists[0]), words(lists[1]), words(lists[2]), Omission.decode(lists[3].strip()));
    }

    SourceRecord with(Map<Omission, String> found) {
        return new SourceRecord(identities, addresses, upstream, found);
    }

    private static List<String> words(String list) {
        return Stream.of(list.split(",", -1)).filter(word -> !word.isEmpty()).toList();
    }

    @Override
    public String toString() {
        return (String.join(",", identities) + " " + String.join(",", addresses) + " " + String.join(",", upstream)
                        + " " + Omission.encode(omissions))
                .stripTrailing();
    }
}
