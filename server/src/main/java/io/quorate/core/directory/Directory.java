package io.quorate.core.directory;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.command.RouteCodec;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locations of all keyspaces that do not live in group 1, and the zones of the members.
 *
 * @param edition grows with each change, so that a node can tell the newer of two directories
 * @param last the highest number that a group has ever got
 * @param homes ascending by group
 */
public record Directory(long edition, GroupId last, List<Home> homes, Zones zones) {

    /** The greatest number of locations. A node with its default memory and file descriptors can hold so many. */
    public static final int HOMES_MAX = 100;

    /**
     * A restored cluster skips so many numbers, which the old one may have given after the backup.
     */
    private static final int RESTORE_JUMP = 1_000;

    /** The directory of a cluster with group 1 alone. */
    public static final Directory EMPTY = new Directory(0, GroupId.FIRST, List.of(), Zones.NONE);

    public Directory {
        homes = List.copyOf(homes);
    }

    /** The location with this number. */
    public Optional<Home> find(GroupId group) {
        return homes.stream().filter(home -> home.group().equals(group)).findAny();
    }

    /** The location of the keyspace with this name. */
    public Optional<Home> named(String name) {
        return homes.stream().filter(home -> home.keyspace().name().equals(name)).findAny();
    }

    /** Whether a group has existed, and never will again. */
    public boolean hasEnded(GroupId group) {
        return !group.isFirst() && group.compareTo(last) <= 0 && find(group).isEmpty();
    }

    /** Whether there is no capacity for another location. */
    public boolean isFull() {
        return homes.size() >= HOMES_MAX || last.value() == Integer.MAX_VALUE;
    }

    /** With one more location, which gets the next number. */
    public Directory with(Keyspace keyspace, Route route) {
        var home = new Home(new GroupId(last.value() + 1), keyspace, route);
        return new Directory(
                edition + 1,
                home.group(),
                Stream.concat(homes.stream(), Stream.of(home)).toList(),
                zones);
    }

    /** Without the location of a keyspace; this directory if it has none. */
    public Directory without(int keyspace) {
        List<Home> left = homes.stream().filter(home -> home.keyspace().id() != keyspace).toList();
        return left.size() == homes.size() ? this : new Directory(edition + 1, last, left, zones);
    }

    /** After the change of a ring; this directory if that has no effect. */
    public Directory after(Command.ChangeRing asked, Members cluster) {
        List<Home> next = new ArrayList<>(homes);
        next.replaceAll(
                home ->
                        home.group().equals(asked.ring())
                                ? home.after(asked.change(), cluster.voters(), zones)
                                : home);
        return next.equals(homes) ? this : new Directory(edition + 1, last, next, zones);
    }

    /** With other zones. They move no keyspace. */
    public Directory in(Zones others) {
        return others.equals(zones) ? this : new Directory(edition + 1, last, homes, others);
    }

    /** The directory of a restored cluster. Ids that come back keep their zones until they report new ones. */
    public Directory restored() {
        var unused =
                new GroupId(
                        Math.min(last.value(), Integer.MAX_VALUE - RESTORE_JUMP) + RESTORE_JUMP);
        return new Directory(
                edition + 1, unused, homes.stream().map(Home::restored).toList(), zones);
    }

    /** Equal directories have equal bytes. */
    public Bytes encode() {
        var to = new RowWriter(256).varint(edition).varint(last.value()).varint(homes.size());
        for (Home home : homes) {
            to.varint(home.group().value())
                    .varint(home.keyspace().id())
                    .sized(home.keyspace().encode());
            RouteCodec.write(to, home.route());
        }
        if (!zones.equals(Zones.NONE)) zones.write(to);
        return to.done();
    }

    /** Decodes bytes whose checksum was already checked. */
    public static Directory decode(Bytes row) {
        var from = new RowReader(row, "the directory");
        long edition = from.varint();
        var last = new GroupId(from.intVarint());
        List<Home> homes = new ArrayList<>();
        for (int left = from.intVarint(); left > 0; left--) {
            var group = new GroupId(from.intVarint());
            Keyspace keyspace = Keyspace.decode(from.intVarint(), from.sized());
            homes.add(new Home(group, keyspace, RouteCodec.read(from)));
        }
        Zones zones = from.isAtEnd() ? Zones.NONE : Zones.read(from);
        from.end();
        return new Directory(edition, last, homes, zones);
    }
}
