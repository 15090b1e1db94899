package io.quorate.deploy.operations;

import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.TestCertificates;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/** The table of what operators do, and of the single faults that they meet. */
@SuppressWarnings("ImmutableEnumChecker")
enum Procedure {
    ADD(Operator::add),
    REMOVE(Operator::remove),
    REPLACE(Operator::replace),
    MOVE(Operator::move),
    ROLLING_RESTART(Operator::rollingRestart),
    RESTORE(Operator::backUpAndRestore, Reason.WRONG_CLUSTER),
    RECREATE(Operator::recreateKeyspace, Reason.KEYSPACE_NOT_FOUND),
    KILL(Operator::kill),
    LOST_HOST(Operator::loseHost),
    LOST_DISK(Operator::loseDisk),
    FULL_DISK(Operator::fillDisk, Reason.NO_SPACE),
    HUNG_DISK(Operator::hangDisk),
    FLIPPED_BIT(Operator::flipBits, Reason.STATE_UNSOUND),
    LOST_GROUP(Operator::loseGroup),
    ADD_TO_FULL(Operator::addToFullCluster, Reason.NO_SPACE),
    ROTATE_CA(Operator::rotateCa),
    CHANGE_RIGHTS(Operator::changeRights),
    UNAUTHENTICATED(Operator::meetUnauthenticatedCallers),
    ALTER(Operator::alterRings),
    MOVE_REPLICAS(Operator::moveReplicas),
    RESTORE_KEYSPACE(Operator::restoreKeyspace),
    REWIND(Operator::rewind),
    SWITCHOVER(Operator::switchOver),
    /** The standbys restart together to finish it, so for a moment no member listens. */
    PROMOTE(
            Operator::promote,
            Reason.CLIENT_UNKNOWN,
            Reason.OTHER_EPOCH,
            Reason.SHUTTING_DOWN,
            Reason.UNREACHABLE);

    /** The steps of the full tier. All steps of one seed would take a third of its time. */
    static final List<Procedure> OF_EVERY_BUILD =
            List.of(FULL_DISK, MOVE_REPLICAS, LOST_DISK, RESTORE_KEYSPACE);

    /** Releases before 0.5.0 cannot do these. */
    private static final List<Procedure> OF_THIS_BUILD =
            List.of(LOST_HOST, FLIPPED_BIT, LOST_GROUP, ADD_TO_FULL);

    private static final List<Procedure> OF_SECURITY =
            List.of(ROTATE_CA, CHANGE_RIGHTS, UNAUTHENTICATED);
    private static final List<Procedure> OF_DISASTERS = List.of(REWIND, SWITCHOVER, PROMOTE);

    /**
     * Go's client reads its CA only once, and a new history ends its tokens and watches. Its
     * programs have to start again then, and the Java client's election starts again with them.
     */
    private static final List<Procedure> RESTARTING_PROGRAMS = List.of(ROTATE_CA, RESTORE, PROMOTE);

    final Consumer<Operator> procedure;

    /** The reasons of failed calls that can be true only during this operation. */
    final List<Reason> reasons;

    Procedure(Consumer<Operator> procedure, Reason... reasons) {
        this.procedure = procedure;
        this.reasons = List.of(reasons);
    }

    boolean restartsPrograms() {
        return RESTARTING_PROGRAMS.contains(this);
    }

    static Procedure named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /**
     * No operation comes twice before all have come. So a cluster keeps four to six members. With
     * TLS, the steps about security come half way, in addition. The rings are always altered early,
     * and replicas moved, so that the other steps meet those. A promotion leaves three members, so
     * it is last.
     */
    static List<Procedure> draw(Random random, int steps) {
        List<Procedure> drawn = new ArrayList<>();
        while (drawn.size() < steps) {
            List<Procedure> all = new ArrayList<>(List.of(values()));
            all.removeAll(OF_SECURITY);
            all.removeAll(OF_DISASTERS);
            all.removeAll(List.of(ALTER, MOVE_REPLICAS, RESTORE_KEYSPACE));
            if (!OperatedMember.isThisBuild()) all.removeAll(OF_THIS_BUILD);
            Collections.shuffle(all, random);
            drawn.addAll(all);
        }
        drawn.subList(steps, drawn.size()).clear();
        if (OperatedMember.isThisBuild())
            drawn.addAll(Math.min(1, steps), List.of(ALTER, MOVE_REPLICAS));
        if (TestCertificates.isOn()) drawn.addAll(steps / 2, OF_SECURITY);
        if (ClusterUsers.hasTenant()) drawn.add(RESTORE_KEYSPACE);
        if (OperatedMember.isThisBuild()) drawn.addAll(OF_DISASTERS);
        return List.copyOf(drawn);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
