package io.quorate.replica;

import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** How rights come into the log of a group, and onto the disk in group 1. */
final class RightsReplicaTest {

    private static final GroupId OTHER = new GroupId(2);
    private static final Accounts GIVEN = TestAccounts.with(Grant.of(WRITE));
    private static final Accounts TAKEN = TestAccounts.after(GIVEN, take("ann", Grant.of(WRITE)));
    private static final Command PUT =
            by(ANN, new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v")));
    private static final Command DELETE = by(ANN, new Command.Delete(1, Bytes.utf8("k")));
    private static final Optional<Outcome> DENIED =
            Optional.of(new Outcome.Refused(new Rejection.Forbidden(Access.DENIED)));

    private static ReplicaCluster cluster(GroupId group) {
        return new ReplicaCluster(
                group,
                3,
                _ -> ReplicaLimits.defaults(),
                (self, recovered) ->
                        new RaftEngine(
                                RaftConfig.defaults(),
                                self,
                                recovered,
                                new SplittableRandom(self.hashCode()),
                                EngineValues.memory()));
    }

    private static ReplicaCluster withRights(Accounts accounts) {
        ReplicaCluster cluster = cluster(OTHER);
        cluster.upgradeVersion();
        tell(cluster, accounts);
        awaitCopies(cluster, accounts);
        return cluster;
    }

    private static void tell(ReplicaCluster cluster, Accounts accounts) {
        cluster.members().forEach(member -> member.post(new ReplicaInput.RightsUpdate(accounts)));
    }

    private static void awaitCopies(ReplicaCluster cluster, Accounts accounts) {
        cluster.runUntil(
                "the copies",
                () ->
                        cluster.members().stream()
                                .filter(ReplicaMember::isUp)
                                .allMatch(member ->
                                        member.accounts().version() == accounts.version()));
    }

    private static RecordedWrite post(ReplicaMember member, Command command) {
        var write = new RecordedWrite();
        member.post(new ReplicaInput.Write(CommandCodec.encode(command), write));
        return write;
    }

    @Test
    void anIdleGroupGetsOneCopyWithoutSecrets() {
        ReplicaCluster cluster = withRights(GIVEN);
        long index = cluster.leader().status().appliedIndex();
        tell(cluster, TAKEN);
        cluster.run(500);
        assertEquals(index + 1, cluster.leader().status().appliedIndex());
        assertEquals(TAKEN.copyFor(_ -> true), cluster.leader().accounts());
    }

    @Test
    void theCopyComesBeforeTheCommandsOfItsTurn() {
        ReplicaCluster cluster = withRights(GIVEN);
        RecordedWrite waiting = post(cluster.leader(), PUT);
        tell(cluster, TAKEN);
        cluster.runUntil("the answer", waiting::isComplete);
        assertEquals(DENIED, waiting.outcome());

        tell(cluster, TestAccounts.after(TAKEN, give("ann", Grant.of(WRITE))));
        assertEquals(Optional.of(new Outcome.Put(1)), cluster.write(PUT).outcome());
    }

    @Test
    void aNewLeaderProposesTheCopyThatTheOldOneLost() {
        ReplicaCluster cluster = withRights(GIVEN);
        cluster.leader().crash();
        tell(cluster, TAKEN);
        assertEquals(DENIED, cluster.write(PUT).outcome());
    }

    @Test
    void aLeaderWhoseGroup1LagsBringsNoRightBack() {
        ReplicaCluster cluster = withRights(TAKEN);
        tell(cluster, GIVEN);
        assertEquals(DENIED, cluster.write(PUT).outcome());
    }

    @Test
    void nothingOfUsersEntersTheLogBeforeItsVersion() {
        ReplicaCluster cluster = cluster(OTHER);
        cluster.putUntilDone("a", "1");
        tell(cluster, TAKEN);
        assertEquals(
                Optional.of(new Failure.NotLeader(Optional.empty())), cluster.write(PUT).failure());
        cluster.run(500);
        assertEquals(Accounts.NONE, cluster.leader().accounts());
        cluster.upgradeVersion();
        awaitCopies(cluster, TAKEN);
    }

    private static void fillDisk(ReplicaMember member, long freeBytes) {
        member.post(new ReplicaInput.JournalSpace(false));
        member.liveStore().leaveFree(freeBytes);
    }

    @Test
    void aFullDiskTakesTheCopyAndAUsersDeleteButNoPut() {
        ReplicaCluster cluster = withRights(TAKEN);
        fillDisk(cluster.leader(), Store.DELETES_FREE_BYTES_MIN);
        tell(cluster, TestAccounts.after(TAKEN, give("ann", Grant.of(WRITE))));
        assertEquals(Optional.of(new Outcome.Deleted(0, 0)), cluster.write(DELETE).outcome());
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.write(PUT).failure());
    }

    @Test
    void aLoadAndALimitOnHistoryWaitForTheGroupsVersion() {
        ReplicaCluster cluster = cluster(GroupId.FIRST);
        cluster.putUntilDone("a", "1");
        OptionalLong same = OptionalLong.empty();
        var limit = new KeyspaceLimits.Alteration(same, same, same, OptionalLong.of(0));
        List<Command> commands =
                List.of(
                        new Command.AlterKeyspace(Keyspaces.DEFAULT, limit),
                        new Command.Load(Keyspaces.DEFAULT, "file", 1, new LoadStep.Begin()));
        for (Command command : commands)
            assertEquals(
                    Optional.of(new Failure.NotLeader(Optional.empty())),
                    cluster.write(command).failure());
        cluster.upgradeVersion();
        for (Command command : commands) assertTrue(cluster.write(command).outcome().isPresent());
    }

    @Test
    void aBulkDeleteNeedsTheVersionAndSpaceForItsKeyspace() {
        ReplicaCluster cluster = cluster(GroupId.FIRST);
        var all =
                new Command.BulkDelete(new Keys.Range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY));
        cluster.putUntilDone("a", "1");
        assertEquals(Optional.of(new Failure.VersionTooOld()), cluster.write(all).failure());
        cluster.upgradeVersion();
        cluster.leader().liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN);
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.write(all).failure());
        cluster.leader().liveStore().leaveFree(2 * Store.DELETES_FREE_BYTES_MIN);
        assertEquals(Optional.of(new Outcome.Deleted(2, 1)), cluster.write(all).outcome());
    }

    @Test
    void noPutOnAHighLeaseAndNoLoadReachesTheLogOfAnOlderVersion() {
        ReplicaCluster cluster = cluster(GroupId.FIRST);
        long high = Limits.LEASE_ID_MAX + 1;
        var put =
                new Command.Put(
                        Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.EMPTY, high, Previous.LEFT_OUT);
        var nested =
                new Command.Once(
                        1,
                        1,
                        1,
                        CommandCodec.encode(new Command.Txn(List.of(), List.of(), List.of(put))));
        var load = new Command.Load(Keyspaces.DEFAULT, "etcd", 5, new LoadStep.Begin());
        cluster.putUntilDone("a", "1");
        for (Command command : List.of(put, nested))
            assertEquals(
                    Optional.of(new Failure.ReservedLease()), cluster.write(command).failure());
        assertEquals(
                Optional.of(new Failure.NotLeader(Optional.empty())),
                cluster.write(load).failure());
        cluster.upgradeVersion();
        assertEquals(
                Optional.of(new Outcome.Refused(new Rejection.UnknownLease(high))),
                cluster.write(put).outcome());
    }

    /** A keyspace can be deleted with less space than other commands need. */
    @Test
    void noCommandOfAUserOvertakesACopyThatAFullDiskRefuses() {
        Accounts operating = TestAccounts.with(Grant.of(Right.OPERATE));
        ReplicaCluster cluster = withRights(operating);
        fillDisk(cluster.leader(), Store.DELETES_FREE_BYTES_MIN - 1);
        tell(cluster, TestAccounts.after(operating, take("ann", Grant.of(Right.OPERATE))));
        assertEquals(DENIED, cluster.write(by(ANN, new Command.DeleteKeyspace(7))).outcome());
    }

    @Test
    void aRightCanBeTakenOnAFullDisk() {
        ReplicaCluster cluster = cluster(GroupId.FIRST);
        cluster.upgradeVersion();
        cluster.write(new Command.ChangeAccounts(new AccountChange.Enable("")));
        fillDisk(cluster.leader(), Store.DELETES_FREE_BYTES_MIN);
        var revoke =
                new Command.ChangeAccounts(
                        new AccountChange.RevokeRole("anonymous", "unrestricted"));
        assertEquals(
                Optional.of(new Outcome.Nothing()),
                cluster.write(by(TestAccounts.ROOT, revoke)).outcome());
    }

    /** The changes are applied in one turn, so all but the first find a flush under way. */
    @Test
    void aMemberThatStartsAloneAfterAPowerCutHasTheLastChangeOfRights() {
        ReplicaCluster cluster = cluster(GroupId.FIRST);
        cluster.upgradeVersion();
        ReplicaMember leader = cluster.leader();
        TestAccounts.SET_UP.forEach(change -> post(leader, new Command.ChangeAccounts(change)));
        cluster.run(50);
        Accounts accounts = leader.accounts();
        assertTrue(accounts.named("bob").isPresent());
        for (ReplicaMember member : cluster.members()) {
            member.crash();
            member.start();
            assertEquals(accounts, member.accounts());
        }
    }
}
