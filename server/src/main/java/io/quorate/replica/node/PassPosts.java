package io.quorate.replica.node;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.Durability;
import io.quorate.replica.journal.JournalWork.Post;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Group commit across groups: gives the journal the requests of all groups of one pass as one batch. A fast disk would otherwise get an fsync after each turn. The last turn does not wait, so a lone group applies entries while the
 * disk works. Owned by the loop.
 */
public final class PassPosts implements Durability {

    private final Consumer<List<Post>> journal;
    private final BooleanSupplier hasTurnsLeft;
    private List<Post> held = new ArrayList<>();

    /**
     * @param hasTurnsLeft whether the current pass may give another group a turn
     */
    public PassPosts(Consumer<List<Post>> journal, BooleanSupplier hasTurnsLeft) {
        this.journal = journal;
        this.hasTurnsLeft = hasTurnsLeft;
    }

    @Override
    public void persist(GroupId group, Effect.Persist persist) {
        post(new Post.Persist(group, persist));
    }

    @Override
    public void fetch(GroupId group, Effect.FetchEntries fetch) {
        post(new Post.Fetch(group, fetch));
    }

    @Override
    public void release(GroupId group, long index) {
        post(new Post.Release(group, index));
    }

    private void post(Post post) {
        held.add(post);
        if (!hasTurnsLeft.getAsBoolean()) handOver();
    }

    /** Submits the batch, because the pass has ended. */
    public void handOver() {
        if (held.isEmpty()) return;
        journal.accept(held);
        held = new ArrayList<>();
    }
}
