package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.boot.Happenings.Kind;
import io.quorate.core.NodeId;
import io.quorate.replica.Belonging;
import io.quorate.replica.Failure;
import io.quorate.replica.Footing;
import io.quorate.replica.node.Residents;
import io.quorate.replica.watch.WatchHub;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Refuses clients while the cluster rejects this node because it has lost its disk. It also stores and logs the status of the data directory. Runs on the loop.
 */
final class Entrance implements Belonging.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(Entrance.class);

    /** How long to wait before the status is written again. */
    static final long AGAIN_SECONDS = 5;

    private final KvdConfig config;
    private final Storage storage;
    private final Residents residents;
    private final EventLoop eventLoop;
    private final Happenings happenings;
    private final Set<WatchHub> watches = new LinkedHashSet<>();
    private volatile Footing current;

    Entrance(
            KvdConfig config,
            Storage storage,
            Residents residents,
            EventLoop eventLoop,
            Happenings happenings) {
        this.config = config;
        this.storage = storage;
        this.residents = residents;
        this.eventLoop = eventLoop;
        this.happenings = happenings;
        this.current = storage.ties().footing();
    }

    /** Creates the guard with the status that is on the disk. */
    Belonging belonging() {
        var belonging =
                new Belonging(
                        config.id(),
                        storage.ties().footing(),
                        storage.recovered().members(),
                        config.cluster().newClusterWait().toNanos(),
                        this);
        say(belonging.footing());
        return belonging;
    }

    /** Whether the other members refuse this node. Any thread may call this. */
    boolean isRefused() {
        return current instanceof Footing.Refused;
    }

    /** Registers the watches of a group, because they serve its state too. */
    void guard(WatchHub hub) {
        watches.add(hub);
        if (current instanceof Footing.Refused refused) shut(refused.by());
    }

    /** The group of these watches has ended. */
    void release(WatchHub hub) {
        watches.remove(hub);
    }

    @Override
    public void stands(Footing footing) {
        current = footing;
        write(footing);
        say(footing);
        if (footing instanceof Footing.Refused refused) {
            shut(refused.by());
        } else if (residents.isRefusing()) {
            residents.refuseAll(Optional.empty());
            watches.forEach(WatchHub::installed);
        }
    }

    /**
     * Writes a status to the disk, unless it has changed since. If the disk is full, this tries
     * again later.
     */
    private void write(Footing footing) {
        if (!footing.equals(current)) return;
        try {
            new Ties(storage.journal().identity(), footing).write(storage.directory().path());
        } catch (IOException e) {
            LOG.error(
                    "cannot write the file '{}', and tries again in {} s: {}",
                    Ties.FILE,
                    AGAIN_SECONDS,
                    e.toString());
            eventLoop.schedule(() -> write(footing), AGAIN_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void shut(NodeId knownBy) {
        residents.refuseAll(Optional.of(new Failure.DiskLost(knownBy)));
        watches.forEach(WatchHub::condemned);
    }

    private void say(Footing footing) {
        switch (footing) {
            case Footing.Sure _ -> {}
            case Footing.New _ ->
                    LOG.info(
                            "the data directory is new: this node takes part as soon as every other"
                                    + " member has accepted it, or after {} without those that do"
                                    + " not answer",
                            Quantity.show(config.cluster().newClusterWait()));
            case Footing.Unconfirmed _ -> {
                // A joining node is accepted by members that have their disks, so lost disks of
                // others do not matter.
                if (config.isJoining()) return;
                LOG.warn(
                        "this node now takes part, although not every member has answered. If the"
                                + " cluster is not new and other members have lost their disks too,"
                                + " stop this node, and first start the members that still have"
                                + " their disks");
            }
            case Footing.Refused(NodeId by) -> {
                LOG.error(
                        "this node has lost its data directory ({} knows it by another one), and"
                                + " takes no part in the cluster. Replace it: 'kvctl member"
                                + " replace {} NEW-NAME=HOST:PORT'. If a majority has lost its"
                                + " disks, see 'Recover from lost disks' in docs/operating.md",
                        by,
                        config.id());
                happenings.add(
                        Kind.ALARM,
                        "this node has lost its data directory ("
                                + by
                                + " knows another one), and takes no part in the cluster");
            }
        }
    }
}
