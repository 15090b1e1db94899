package io.quorate.boot;

import io.quorate.boot.log.NodeEvents;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.Store;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingSalvage;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateWorker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Repairs a ring's damaged store: salvages its rows, restarts the node on them, and deletes the
 * damaged files once the replica has merged the others. If none of those is complete, the files
 * stay until the operator accepts the loss. Runs on the event loop.
 */
final class RingRepair {

    private static final Logger LOG = LoggerFactory.getLogger(RingRepair.class);

    /** The pause after a salvage that has failed, since each attempt reads the whole store. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final NodeContext node;
    private final GroupId id;
    private final RingReplica replica;
    private final Store store;
    private final StateWorker work;
    private volatile boolean keepsDamaged;
    private boolean isReported;
    private long nextAttemptNanos = Long.MIN_VALUE;

    RingRepair(
            NodeContext node,
            GroupId id,
            RingReplica replica,
            StateDirectories directories,
            StateWorker work) {
        this.node = node;
        this.id = id;
        this.replica = replica;
        this.store = directories.live();
        this.work = work;
        this.keepsDamaged = directories.keepsDamaged();
    }

    boolean isDamaged() {
        return store.damage().isPresent();
    }

    /** Whether {@link #check} may have something to do. Any thread may ask. */
    boolean hasWork() {
        return keepsDamaged || isDamaged();
    }

    /** Takes the next step that is due. */
    void check() {
        long nowNanos = node.loop().scheduler().nowNanos();
        if (isDamaged()) {
            if (!isReported)
                LOG.error(
                        "group={} {}. {}",
                        id.value(),
                        store.damage().orElseThrow(),
                        NodeEvents.DAMAGE_ADVICE);
            isReported = true;
            if (nowNanos >= nextAttemptNanos) salvage();
        } else if (keepsDamaged && !isMerging()) {
            keepsDamaged = false;
            work.submit(
                    directories -> {
                        directories.deleteDamaged();
                        return true;
                    },
                    _ -> {});
        }
    }

    private boolean isMerging() {
        ReplicaCondition condition = replica.status().condition();
        return condition != ReplicaCondition.SERVING && condition != ReplicaCondition.OUTSIDE;
    }

    private void salvage() {
        nextAttemptNanos = Long.MAX_VALUE;
        long replayAfter = replica.durableIndex();
        work.submit(
                directories ->
                        directories.rebuild((from, to) -> RingSalvage.copy(from, to, replayAfter)),
                isDone -> {
                    if (isDone.orElse(false)) node.restartForRepair().run();
                    else node.loop().run(this::retryLater);
                });
    }

    private void retryLater() {
        LOG.error(
                "group={} cannot copy the intact rows of its store: is the disk full?", id.value());
        nextAttemptNanos = node.loop().scheduler().nowNanos() + RETRY_DELAY.toNanos();
    }
}
