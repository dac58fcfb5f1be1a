package dev.huck.example.clone.command.geo;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.zset.SortedSetCommands;
import dev.huck.example.clone.command.zset.SortedSetValue;
import dev.huck.example.clone.command.zset.ZaddOptions;
import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code GEOADD}, {@code GEOPOS}, {@code GEOHASH} and {@code GEODIST}. A location is a member of a sorted set whose
 * score encodes its coordinates.
 */
public final class GeoCommands {
    private final Database database;
    private final SortedSetCommands sets;

    public GeoCommands(Database database, SortedSetCommands sets) {
        this.database = database;
        this.sets = sets;
    }

    public void declare(CommandTable.Builder table) {
        table.group("geo", "@geo");
        table.write(
                "geoadd",
                atLeast(4),
                (context, command, reply) -> sets.zadd(context, asZadd(command), reply),
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("denyoom")
                        .check(command -> ZaddOptions.of(asZadd(command)))
                        .help(
                                "Sets the places of members and returns how many are new.",
                                "key",
                                "[NX|XX]",
                                "[CH]",
                                "longitude latitude member ..."));
        table.read(
                "geopos",
                atLeast(1),
                this::geopos,
                spec -> spec.keys(1, 1, 1)
                        .help("Returns the longitude and latitude of members.", "key", "[member ...]"));
        table.read(
                "geohash",
                atLeast(1),
                this::geohash,
                spec -> spec.keys(1, 1, 1).help("Returns the places of members as geohashes.", "key", "[member ...]"));
        table.read(
                "geodist",
                atLeast(3),
                this::geodist,
                spec -> spec.keys(1, 1, 1)
                        .check(GeoCommands::unit)
                        .help(
                                "Returns the distance between two members.",
                                "key",
                                "member1",
                                "member2",
                                "[" + DistanceUnits.SYNTAX + "]"));
    }

    private static Command asZadd(Command geoadd) {
        List<Object> words = new ArrayList<>(List.of(geoadd.bytes(0)));
        boolean onlyNew = false;
        boolean onlyOld = false;
        int at = 1;
        while (at < geoadd.count() && (geoadd.is(at, "nx") || geoadd.is(at, "xx") || geoadd.is(at, "ch"))) {
            onlyNew |= geoadd.is(at, "nx");
            onlyOld |= geoadd.is(at, "xx");
            words.add(geoadd.bytes(at++));
        }
        if ((geoadd.count() - at) % 3 != 0 || (onlyNew && onlyOld)) {
            throw CommandException.syntax();
        }
        for (; at < geoadd.count(); at += 3) {
            words.add(GeoPoint.parse(geoadd, at).score());
            words.add(geoadd.bytes(at + 2));
        }
        return Command.of("zadd", words.toArray());
    }

    private void geopos(ReadContext context, Command command, Reply reply) {
        writeEach(context, command, reply, point -> point.write(context, reply), reply::nilArray);
    }

    private void geohash(ReadContext context, Command command, Reply reply) {
        writeEach(context, command, reply, point -> reply.text(point.geohash()), reply::nil);
    }

    private void writeEach(
            ReadContext context, Command command, Reply reply, Consumer<GeoPoint> found, Runnable missing) {
        SortedSetValue members = SortedSetCommands.find(database, context, command.bytes(0));
        reply.array(command.count() - 1);
        for (int i = 1; i < command.count(); i++) {
            GeoPoint point = GeoPoint.of(members, command.bytes(i));
            if (point == null) {
                missing.run();
            } else {
                found.accept(point);
            }
        }
    }

    private static double unit(Command geodist) {
        if (geodist.count() > 4) {
            throw CommandException.syntax();
        }
        return geodist.count() == 4 ? DistanceUnits.meters(geodist, 3) : 1;
    }

    private void geodist(ReadContext context, Command command, Reply reply) {
        SortedSetValue members = SortedSetCommands.find(database, context, command.bytes(0));
        GeoPoint from = GeoPoint.of(members, command.bytes(1));
        GeoPoint to = GeoPoint.of(members, command.bytes(2));
        if (from == null || to == null) {
            reply.nil();
        } else {
            reply.text(DistanceUnits.text(from.distance(to) / unit(command)));
        }
    }
}
