package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Standby;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TwoSites;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows docs/operators/standby.md. The balancer has the members of both sites. */
record SiteOperator(BalancedCluster cluster, ClientLoad load) {
    private static final int STANDBYS = 3;

    /** A larger site gets all its votes back only by {@code kvctl placement voters}. */
    private static final int SMALL_SITE_MAX = 5;

    /** Adds a standby site, switches over to it and back, and removes it. */
    void switchOver() {
        String primary = cluster.site;
        int voters = cluster.members().size();
        if (voters > SMALL_SITE_MAX) cluster.change("placement voters " + voters);
        List<OperatedMember> standbys = addSite();
        switchTo(siteOf(standbys));
        load.awaitService();
        load.audit();
        switchTo(primary);
        cluster.change("member remove --wait " + joined(standbys, it -> it.id));
        standbys.forEach(OperatedMember::stop);
        standbys.forEach(cluster::discard);
        if (voters > SMALL_SITE_MAX) cluster.change("placement voters 0");
    }

    /** It is refused while the site lags. */
    private void switchTo(String site) {
        Eventually.holds(() -> cluster.query("standby switchover " + site));
        Eventually.holds(
                () -> assertEquals(List.of(), cluster.client.standby().status().movingKeyspaces()));
    }

    /** Adds a standby site, kills all other members under load, and promotes it. */
    void promote() {
        List<OperatedMember> lost = cluster.members();
        String site = siteOf(addSite());
        load.onScratchKeys(
                KeyspaceKind::isRing,
                () -> {
                    awaitReplication(site);
                    lost.forEach(OperatedMember::kill);
                    lost.forEach(cluster::discard);
                    promote(site);
                    load.excuseCallsUnderWay();
                });
        cluster.site = site;
    }

    /** Waits until the lag shows that the site has all writes up to now. */
    private void awaitReplication(String site) {
        long begun = System.nanoTime();
        Eventually.holds(() -> {
            Duration age = Duration.ofNanos(System.nanoTime() - begun);
            Standby.Site its = cluster.client.standby().status().site(site).orElseThrow();
            assertTrue(
                    TwoSites.lag(its).filter(lag -> lag.compareTo(age) < 0).isPresent(),
                    its::toString);
        });
    }

    /** Unless it says that it tears transactions, the sum of the accounts must hold. */
    private void promote(String site) {
        ProgramResult ended = cluster.kvctl("standby promote " + site);
        if (ended.err().contains("it needs --allow-torn")) {
            System.out.println("  transactions are torn");
            cluster.query("standby promote --allow-torn " + site);
            load.beginTxns();
        } else {
            ended.expect(0);
        }
    }

    private List<OperatedMember> addSite() {
        List<OperatedMember> standbys =
                Stream.generate(cluster::newId).limit(STANDBYS).map(cluster::provision).toList();
        String site = siteOf(standbys);
        cluster.change("member add --learner " + joined(standbys, it -> it.process().member()));
        standbys.forEach(standby -> cluster.startJoining(standby, site));
        standbys.forEach(standby -> standby.process().awaitReady());
        standbys.forEach(cluster::addMember);
        Eventually.holds(() -> {
            Standby.Status status = cluster.client.standby().status();
            assertEquals(
                    Optional.of(STANDBYS),
                    status.site(site).map(its -> its.members().size()),
                    status::toString);
        });
        return standbys;
    }

    private static String siteOf(List<OperatedMember> members) {
        return "site-of-" + members.getFirst().id;
    }

    private static String joined(
            List<OperatedMember> members, Function<OperatedMember, String> part) {
        return members.stream().map(part).collect(Collectors.joining(" "));
    }
}
