package io.quorate.replica.standby;

import static io.quorate.replica.standby.StandbyNode.E1;
import static io.quorate.replica.standby.StandbyNode.MEMBERS;
import static io.quorate.replica.standby.StandbyNode.SITES;
import static io.quorate.replica.standby.StandbyNode.W1;
import static io.quorate.replica.standby.StandbyNode.W2;
import static io.quorate.replica.standby.StandbyNode.W3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.LogTail.Accepted;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Sites;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a promotion keeps of uncommitted entries. Every node has applied three entries of term 1.
 */
class PromotionTailsTest {

    private final StandbyNode w1 = new StandbyNode(W1, PromotionState.NONE);
    private final StandbyNode w2 = new StandbyNode(W2, PromotionState.NONE);
    private final StandbyNode w3 = new StandbyNode(W3, PromotionState.NONE);
    private final List<StandbyNode> nodes = new ArrayList<>(List.of(w1, w2, w3));
    private final List<String> refusals = new ArrayList<>();
    private boolean isForced;

    private static Entry put(long term, long index) {
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("k" + index), Bytes.EMPTY);
        return Entry.command(term, index, CommandCodec.encode(put));
    }

    private static LogTail raft(Entry... entries) {
        return new LogTail(
                EngineKind.RAFT,
                Arrays.stream(entries).map(entry -> new Accepted(entry, entry.term())).toList());
    }

    private static LogTail paxos(Accepted... entries) {
        return new LogTail(EngineKind.PAXOS, List.of(entries));
    }

    /** Promotes the site through w3. Empty if that is refused. */
    private Optional<PromotionRequest.Result> promote() {
        refusals.clear();
        List<PromotionRequest.Result> results = new ArrayList<>();
        var callback =
                new PromotionRequest.Callback() {
                    @Override
                    public void done(PromotionRequest.Result result) {
                        results.add(result);
                    }

                    @Override
                    public void failed(String why, boolean hasFrozen) {
                        refusals.add(why);
                    }
                };
        w3.driver.promote(
                new PromotionRequest("west", Optional.empty(), false, isForced, false, callback));
        while (results.isEmpty() && refusals.isEmpty()) {
            nodes.forEach(StandbyNode::tick);
            nodes.forEach(this::deliver);
        }
        return results.stream().findFirst();
    }

    /**
     * Messages pass through the codec. No heartbeat arrives, so e1 does not count as a live voter.
     */
    private void deliver(StandbyNode from) {
        while (!from.sent.isEmpty()) {
            StandbyNode.Sent next = from.sent.remove();
            if (next.message() instanceof StandbyMessage.Heartbeat) continue;
            Bytes wire = StandbyCodec.encode((StandbyMessage) next.message());
            for (StandbyNode to : nodes) {
                if (to.id.equals(next.to()))
                    to.receive(from.id, StandbyCodec.message(wire).orElseThrow());
            }
        }
    }

    private PromotionRequest.Result assertKeeps(NodeId source, long index, long revision) {
        PromotionRequest.Result result = promote().orElseThrow(() -> new AssertionError(refusals));
        assertEquals(
                Map.of(GroupId.FIRST, new PromotionPlan.Source(source, index, Optional.empty())),
                result.plan().sources());
        assertEquals(Map.of(GroupId.FIRST, revision), result.lastRevisions());
        return result;
    }

    @Test
    void theLatestLastTermGoesOnAndThenTheLongestLog() {
        w1.tail = raft(put(1, 4), put(1, 5), put(1, 6), put(1, 7));
        w2.tail = raft(put(1, 4), put(2, 5), put(2, 6));
        w3.tail = raft(put(1, 4), put(2, 5));

        assertKeeps(W2, 6, 3);
        assertEquals(0, w2.state.revision());
    }

    /** Figure 8 of the Raft paper: a leader of term 4 has committed the entry of term 2. */
    @Test
    void aLaterTermDoesNotReplaceAnEntryThatIsKnownToBeCommitted() {
        w1.apply(put(2, 4));
        w2.tail = raft(put(3, 4), put(3, 5));

        assertKeeps(W1, 4, 1);
    }

    /** The repair of w3's journal has brought back its entries, but not its commit index. */
    @Test
    void aNodeTakesPartIfItsTailReachesTheDirectoryThatItHasFollowed() {
        var sites = new Sites(2, SITES.byNode(), 0, SITES.firstEpoch());
        Entry change = Entry.command(1, 4, CommandCodec.encode(new Command.SetSites(sites)));
        var earlierRun = new StandbyNode(W3, PromotionState.NONE);
        earlierRun.apply(change);
        w3.followed = Optional.of(earlierRun.directory());
        assertEquals(Optional.empty(), promote());

        w3.tail = raft(change);

        assertKeeps(W3, 4, 0);
    }

    @Test
    void entriesThatOnlyTheJournalHasAreKept() {
        w1.unloaded = List.of(put(1, 4), put(1, 5));
        w1.tail = raft(put(1, 6));

        assertKeeps(W1, 6, 3);
    }

    @Test
    void underPaxosEachSlotHasTheValueOfItsHighestBallotUpToTheFirstGap() {
        var replacing = new Accepted(put(1, 5), 4);
        var filling = new Accepted(put(1, 7), 1);
        w1.tail =
                paxos(
                        new Accepted(put(1, 4), 1),
                        new Accepted(Entry.noOp(3, 5), 3),
                        new Accepted(put(1, 6), 1));
        w2.tail = paxos(replacing, new Accepted(put(1, 9), 1));
        w3.tail = paxos(filling);

        assertKeeps(W1, 7, 4);
        assertEquals(Map.of(GroupId.FIRST, List.of(replacing, filling)), w1.stored.copied());
        assertEquals(Optional.of(w1.stored), StandbyCodec.state(StandbyCodec.encode(w1.stored)));
    }

    @Test
    void aReportShowsTheTransactionsAndTheDirectoryOfItsTail() {
        var id = new TxnId(new GroupId(2), 1);
        var write = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.EMPTY);
        var part =
                new TxnPart(GroupId.FIRST, new Command.Txn(List.of(), List.of(write), List.of()));
        var prepare = new Command.Prepare(id, Caller.ANONYMOUS, part, List.of(id.coordinator()));
        var create =
                new Command.CreateRoutedKeyspace(
                        new Command.CreateKeyspace(
                                "a", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                        new Route.InGroup(EngineKind.RAFT, MEMBERS));
        w1.tail =
                raft(
                        Entry.command(1, 4, CommandCodec.encode(prepare)),
                        Entry.command(1, 5, CommandCodec.encode(create)));

        w1.receive(W3, new StandbyMessage.Inspect(1));

        NodeReport report = ((StandbyMessage.Reply) w1.sent.remove().message()).report();
        assertEquals(
                List.of(id),
                report.groups().get(GroupId.FIRST).prepared().stream()
                        .map(NodeReport.Prepared::id)
                        .toList());
        assertTrue(report.directory().orElseThrow().named("a").isPresent());
        assertTrue(w1.state.txns().isIdle());
    }

    @Test
    void aMemberThatTheKeptEntriesRemoveStaysRemoved() {
        var without = Members.withoutAddresses(List.of(E1), List.of(W1, W3));
        w1.tail = raft(MEMBERS.towards(without.target()).settled().entry(1, 4));

        assertEquals(Set.of(W1, W3), assertKeeps(W1, 4, 0).plan().members().ids());
    }

    @Test
    void aLogEndsBeforeTheRemovalOfItsOwnNode() {
        var without = Members.withoutAddresses(List.of(E1), List.of(W2, W3));
        w1.tail = raft(put(1, 4), MEMBERS.towards(without.target()).settled().entry(1, 5));

        assertKeeps(W1, 4, 1);
    }

    @Test
    void discardingWhatAnotherSiteHasNeedsForceAndIsRecorded() {
        var ahead = new StandbyNode(E1, PromotionState.NONE);
        ahead.tail = raft(put(1, 4), put(1, 5), put(1, 6));
        nodes.add(ahead);
        w1.tail = raft(put(1, 4));

        assertEquals(Optional.empty(), promote());
        assertTrue(refusals.getFirst().contains("(2 in default on e1)"), refusals::toString);
        assertEquals(PromotionState.NONE, w1.stored);

        isForced = true;
        PromotionRequest.Result result = assertKeeps(W1, 4, 1);
        assertEquals(
                List.of(new PromotionRequest.Surplus("default", E1, "east", 2)),
                result.surpluses());
        assertEquals(
                List.of(
                        new KeyspaceLoss(
                                "default", KeyspaceLoss.Extent.LAG, Optional.of(1L), false, 2)),
                result.plan().losses());
    }

    /** The site has not heard of group 2, in which the transaction has also written. */
    @Test
    void keepingOnlyAPartOfATransactionIsRefused() {
        var id = new TxnId(new GroupId(2), 1);
        var write = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.EMPTY);
        var part =
                new TxnPart(GroupId.FIRST, new Command.Txn(List.of(), List.of(write), List.of()));
        var prepare = new Command.Prepare(id, Caller.ANONYMOUS, part, List.of(id.coordinator()));
        w1.tail =
                raft(
                        Entry.command(1, 4, CommandCodec.encode(prepare)),
                        Entry.command(1, 5, CommandCodec.encode(new Command.Finish(id))));

        assertEquals(Optional.empty(), promote());

        assertTrue(
                refusals.getFirst().endsWith("across default: it needs --allow-torn"),
                refusals::toString);
        assertEquals(PromotionState.NONE, w1.stored);
    }
}
