package dev.huck.example.clone.geo;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Range;
import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.sorted.Score;
import dev.huck.example.clone.sorted.SortedMembers;
import dev.huck.example.clone.sorted.SortedMembers.Member;
import dev.huck.example.clone.sorted.SortedSets;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Commands that find the members of a geo index within a circle or a box. */
public final class GeoSearch {
    private static final String WHERE = "FROMMEMBER member|FROMLONLAT longitude latitude";
    private static final String SIZE = "BYRADIUS radius unit|BYBOX width height unit";
    private static final String WHICH = "[COUNT count [ANY]] [ASC|DESC]";
    private static final String DETAILS = "[WITHCOORD] [WITHDIST] [WITHHASH]";
    /**
     * Members are read in batches of this size, so that a search for a few members need not read all of a crowded cell.
     */
    private static final int BATCH = 256;

    private final Database database;
    private final SortedSets sets;

    /** A member that matches the search, with its distance in the client's unit. */
    private record Found(Member member, GeoPoint point, double distance) {}

    public GeoSearch(Database database, SortedSets sets) {
        this.database = database;
        this.sets = sets;
    }

    public void declare(CommandTable.Builder table) {
        table.group("geo", "@geo");
        table.read("geosearch", atLeast(6), this::read, spec -> spec.keys(1, 1, 1)
                .help("Returns the members in a circle or a box.", "key", WHERE, SIZE, WHICH, DETAILS));
        table.write("geosearchstore", atLeast(7), this::write, spec -> spec.keys(
                        KeySpec.at(1).access("OW", "update"), KeySpec.at(2).access("RO", "access"))
                .flags("denyoom")
                .help(
                        "Stores the members in a circle or a box.",
                        "destination",
                        "source",
                        WHERE,
                        SIZE,
                        WHICH,
                        "[STOREDIST]"));
        declareRadius(table, "georadius", 5, "a place", "key longitude latitude radius");
        declareRadius(table, "georadiusbymember", 4, "a member", "key member radius");
    }

    private void declareRadius(CommandTable.Builder table, String name, int arguments, String center, String first) {
        table.read(name + "_ro", atLeast(arguments), this::read, spec -> spec.keys(1, 1, 1)
                .help("Returns the members near " + center + ".", first, GeoUnit.SYNTAX, DETAILS, WHICH));
        table.write(name, atLeast(arguments), this::write, spec -> spec.keys(
                        KeySpec.at(1).access("RO", "access"),
                        GeoQuery.stored(name, "STORE"),
                        GeoQuery.stored(name, "STOREDIST"))
                .flags("denyoom")
                .help(
                        "Returns or stores the members near " + center + ".",
                        first,
                        GeoUnit.SYNTAX,
                        DETAILS,
                        WHICH,
                        "[STORE key|STOREDIST key]"));
    }

    private void read(ReadContext context, Command command, Reply reply) {
        SortedMembers members = SortedSets.find(database, context, command.bytes(0));
        GeoQuery query = new GeoQuery(command, members);
        write(reply, query, find(query, members));
    }

    private void write(WriteContext context, Command command, Reply reply) {
        SortedMembers members = SortedSets.find(database, context, command.bytes(GeoQuery.source(command)));
        GeoQuery query = new GeoQuery(command, members);
        List<Found> found = find(query, members);
        if (query.destination < 0) {
            write(reply, query, found);
            return;
        }
        List<Member> stored = found.stream()
                .map(each -> query.storesDistance ? new Member(each.member.name(), each.distance) : each.member)
                .toList();
        reply.integer(sets.replace(context, command.bytes(query.destination), stored));
    }

    private List<Found> find(GeoQuery query, SortedMembers members) {
        GeoPoint center = query.center;
        GeoArea area = query.area;
        List<Found> found = new ArrayList<>();
        if (center == null || area == null) {
            return found;
        }
        Room.Tally tally = database.room().tally();
        long enough = query.any ? query.count : Long.MAX_VALUE;
        for (GeoCell cell : area.cells(center)) {
            long end = rank(members, cell.endScore());
            for (long at = rank(members, cell.firstScore()); at < end && found.size() < enough; at += BATCH) {
                for (Member member : members.members(new Range(at, Math.min(BATCH, end - at)))) {
                    GeoPoint point = GeoPoint.of(member.score());
                    if (found.size() < enough && area.contains(center, point)) {
                        tally.add(member.name());
                        found.add(new Found(member, point, center.distance(point) / area.unit()));
                    }
                }
            }
        }
        if (query.order != 0) {
            found.sort(Comparator.comparingDouble(each -> query.order * each.distance));
        }
        return query.count > 0 && query.count < found.size() ? found.subList(0, (int) query.count) : found;
    }

    private static long rank(SortedMembers members, long score) {
        return members.rank(Score.encode((double) score));
    }

    private static void write(Reply reply, GeoQuery query, List<Found> found) {
        reply.array(found.size());
        for (Found each : found) {
            if (query.details() > 0) {
                reply.array(1 + query.details());
            }
            reply.bulk(each.member.name());
            if (query.withDistance) {
                reply.text(GeoUnit.text(each.distance));
            }
            if (query.withScore) {
                reply.integer((long) each.member.score());
            }
            if (query.withPoint) {
                each.point.write(reply);
            }
        }
    }
}
