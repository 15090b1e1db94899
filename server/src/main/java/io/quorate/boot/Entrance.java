package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.boot.Happenings.Kind;
import io.quorate.core.NodeId;
import io.quorate.replica.Belonging;
import io.quorate.replica.Failure;
import io.quorate.replica.Footing;
import io.quorate.replica.watch.WatchHub;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Stores whether this node takes part in its cluster, tells the operator, and refuses clients while
 * it does not. On the loop.
 */
final class Entrance implements Belonging.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(Entrance.class);

    /** How long to wait before the footing is written again. */
    static final long AGAIN_SECONDS = 5;

    private final KvdConfig config;
    private final Storage storage;
    private final NodeLoop loop;
    private final EventLoop eventLoop;
    private final Happenings happenings;
    private Optional<WatchHub> watches = Optional.empty();
    private Footing current;

    Entrance(
            KvdConfig config,
            Storage storage,
            NodeLoop loop,
            EventLoop eventLoop,
            Happenings happenings) {
        this.config = config;
        this.storage = storage;
        this.loop = loop;
        this.eventLoop = eventLoop;
        this.happenings = happenings;
        this.current = storage.ties().footing();
    }

    /** Begins with what the disk has. */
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

    /** Takes the watches, which show the state too. Called before the loop runs. */
    void guard(WatchHub hub, Footing footing) {
        watches = Optional.of(hub);
        if (footing instanceof Footing.Refused refused) shut(refused.by());
    }

    @Override
    public void stands(Footing footing) {
        current = footing;
        write(footing);
        say(footing);
        if (footing instanceof Footing.Refused refused) {
            shut(refused.by());
        } else if (loop.isRefusing()) {
            loop.refuseAll(Optional.empty());
            watches.ifPresent(WatchHub::installed);
        }
    }

    /**
     * Writes a footing to the disk, unless it has changed since. If the disk is full, this tries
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
        loop.refuseAll(Optional.of(new Failure.DiskLost(knownBy)));
        watches.ifPresent(WatchHub::condemned);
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
