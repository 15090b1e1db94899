package io.quorate.deploy.disaster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunsAlone;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * An operator who only follows {@code kvctl doctor} gets out of every disaster, and loses nothing
 * that could have been kept. docs/internals/testing.md has the properties.
 */
@EmbeddedNodes
@RunsAlone
class DisasterIT {

    /** The seeds of the full tier. */
    private static final String FIXED_SEEDS = "9,11,24,26,40006";

    /** Seeds that have found a fault. They run before each campaign that checks its coverage. */
    private static final List<Long> REGRESSION_SEEDS =
            List.of(
                    1013L, 1016L, 3012L, 3017L, 5004L, 5018L, 5033L, 5036L, 5093L, 5109L, 6004L,
                    6128L, 6154L, 7075L, 7121L, 7188L, 7217L, 7225L, 7358L, 7461L, 7539L, 7563L,
                    8060L, 8073L, 8088L, 8397L, 20033L, 30043L, 30192L, 31160L, 33105L, 34175L,
                    34184L, 50077L, 50446L, 50579L, 53089L, 55120L);

    /** So many seeds meet even the rarest situation, almost surely. */
    private static final int SEEDS_FOR_COVERAGE = 300;

    /** The kinds of steps that are only second choices, or that answer only a warning. */
    private static final List<String> NEVER_FIRST =
            List.of("declare_gone", "cancel_move", "save_backup");

    @Test
    void theDoctorLeadsOutOfEveryDisaster() throws ClassNotFoundException {
        RequiredTools.require(MemoryDisk.isPossible(), "the right to mount a tmpfs");
        List<Long> seeds = seeds();
        var campaign = new DisasterCampaign();
        campaign.run(seeds);
        assertEquals(Map.of(), campaign.failures());
        if (campaign.passed() >= SEEDS_FOR_COVERAGE)
            assertEquals(List.of(), campaign.unmet(situations()), "no seed has met these");
    }

    private static List<Long> seeds() {
        Integer count = Integer.getInteger("disaster.seeds");
        String list = System.getProperty("disaster.list");
        if (list == null && count != null) {
            long first = Long.getLong("quorate.seed", 1);
            List<Long> earlier = count >= SEEDS_FOR_COVERAGE ? REGRESSION_SEEDS : List.of();
            return Stream.concat(earlier.stream(), LongStream.range(first, first + count).boxed())
                    .distinct()
                    .toList();
        }
        return Arrays.stream((list == null ? FIXED_SEEDS : list).split(","))
                .map(Long::valueOf)
                .toList();
    }

    private static List<String> situations() throws ClassNotFoundException {
        List<String> all = new ArrayList<>();
        add(all, "engine", "raft", "paxos");
        add(all, "size", 1, 3, 5, 6);
        add(all, "standby site", true, false);
        add(all, "further blow", true, false);
        add(all, "return", "as a member", "after its removal");
        add(all, "access", (Object[]) Disaster.Access.values());
        add(all, "activity", (Object[]) Disaster.Activity.values());
        add(all, "keyspace", (Object[]) KeyspaceKind.values());
        add(all, "blow", (Object[]) Blow.values());
        for (Object kind : Class.forName("io.quorate.cli.doctor.Step$Kind").getEnumConstants()) {
            String name = kind.toString().toLowerCase(Locale.ROOT);
            if (!NEVER_FIRST.contains(name)) add(all, "step", name);
        }
        return all;
    }

    private static void add(List<String> all, String category, Object... situations) {
        for (Object situation : situations) all.add(Story.situation(category, situation));
    }
}
