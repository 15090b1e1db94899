package io.quorate.testkit;

import io.quorate.client.AccountsResult;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus.Role;
import io.quorate.client.NotDoneException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Tls;
import io.quorate.client.core.Reason;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A cluster of one or three real members, for tests. Each member has data of its own and free ports
 * on loopback. The members are numbered from 1.
 *
 * <p>With the artifact {@code quorate-embedded} on the class path, the members run in this JVM. If
 * the system property {@code quorate.home}, or else the environment variable {@code QUORATE_HOME},
 * names the directory of a distribution, each is a {@code kvd} process of that instead. If {@code
 * quorate.image} or {@code QUORATE_IMAGE} names an image, Testcontainers runs each member in a
 * container of it.
 *
 * <p>Closing the cluster ends the members and deletes their data. So does the end of the JVM, even
 * if it is killed. A cluster for all tests of a JVM can therefore stay in a static field.
 *
 * <p>All threads may use the {@linkplain #client client} and the {@linkplain #endpoints endpoints}.
 * Only one thread at a time may call the other methods.
 */
public final class QuorateCluster implements AutoCloseable {

    /** The timeout of the client's calls: longer than an election on a busy machine. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final List<Node> nodes;
    private final Set<Node> paused = new HashSet<>();
    private final KvClient client;
    private final Optional<Certificates> certificates;

    private QuorateCluster(List<Node> nodes, Optional<Certificates> certificates) {
        this.nodes = nodes;
        this.certificates = certificates;
        KvClient.Builder builder = clientBuilder();
        if (certificates.isPresent()) builder.tls(Tls.fromDirectory(tlsDirectory()));
        client = builder.build();
    }

    /** Starts one member, and waits until it is ready. */
    public static QuorateCluster ofOne() {
        return started(1, Optional.empty());
    }

    /** Starts three members, and waits until they are ready. */
    public static QuorateCluster ofThree() {
        return started(3, Optional.empty());
    }

    /** As {@link #ofOne}, with mutual TLS: a client needs the files in {@link #tlsDirectory}. */
    public static QuorateCluster ofOneWithTls() {
        return startedWithTls(1, "demand");
    }

    /** As {@link #ofThree}, with mutual TLS: a client needs the files in {@link #tlsDirectory}. */
    public static QuorateCluster ofThreeWithTls() {
        return startedWithTls(3, "demand");
    }

    /**
     * As {@link #ofOne}, with TLS and authentication. The user {@code anonymous} has no
     * permissions, and {@link #client} is {@code root}. Add users with that client, and make their
     * clients with {@link #clientBuilder}.
     */
    public static QuorateCluster ofOneWithUsers() {
        return startedWithUsers(1);
    }

    /** As {@link #ofOneWithUsers}, with three members. */
    public static QuorateCluster ofThreeWithUsers() {
        return startedWithUsers(3);
    }

    private static QuorateCluster startedWithUsers(int size) {
        QuorateCluster cluster = startedWithTls(size, "ask");
        try {
            MemberWaiter.await("users", cluster.nodes, cluster::enableUsers);
            cluster.client.users().revokeRole("anonymous", "unrestricted");
            return cluster;
        } catch (Throwable failed) {
            cluster.close();
            throw failed;
        }
    }

    /** Enables authentication. Returns empty if the cluster version does not support that yet. */
    private Optional<AccountsResult> enableUsers() {
        try {
            return Optional.of(client.auth().enable(""));
        } catch (NotDoneException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
            return Optional.empty();
        }
    }

    private static QuorateCluster startedWithTls(int size, String clientCertificates) {
        var certificates = new Certificates(clientCertificates);
        try {
            return started(size, Optional.of(certificates));
        } catch (Throwable failed) {
            certificates.close();
            throw failed;
        }
    }

    private static QuorateCluster started(int size, Optional<Certificates> tls) {
        var cluster = new QuorateCluster(NodeFactory.cluster(size, tls), tls);
        try {
            cluster.nodes.forEach(Node::start);
            MemberWaiter.awaitPage("/readyz", cluster.nodes);
            return cluster;
        } catch (Throwable failed) {
            cluster.close();
            throw failed;
        }
    }

    /** Where clients reach the members: host:port of each, in the order of their numbers. */
    public List<String> endpoints() {
        return nodes.stream().map(Node::clientAddress).toList();
    }

    /**
     * The certificate of the user {@code root}, for {@link Tls#fromDirectory} and {@code kvctl
     * --tls-dir}.
     *
     * @throws IllegalStateException if the cluster has no TLS
     */
    public Path tlsDirectory() {
        return certificates
                .orElseThrow(() -> new IllegalStateException("the cluster has no TLS"))
                .of(Certificates.USER);
    }

    /**
     * A client of all members, which ends with the cluster. Its calls wait up to 30 seconds, so
     * that they outlast an election. Closing it does nothing.
     */
    public KvClient client() {
        return client.with(client.options());
    }

    /**
     * A builder for another client like {@link #client}. The caller must close the new client. That
     * client trusts the cluster's CA, if there is one, and has neither a certificate nor
     * credentials.
     */
    public KvClient.Builder clientBuilder() {
        var options = RequestOptions.defaults().withTimeout(CALL_TIMEOUT);
        var builder = KvClient.builder().endpoints(endpoints()).options(options);
        if (certificates.isPresent()) builder.tls(Tls.fromFiles(tlsDirectory().resolve("ca.crt")));
        return builder;
    }

    /** The number of the member that leads. Waits for an election if one is in progress. */
    public int leader() {
        List<Node> running = running();
        if (!isMajority(running)) throw new IllegalStateException("most members do not run");
        return MemberWaiter.await("leader", running, () -> leading(running));
    }

    /**
     * The number of the member that claims to lead in the highest term. Several may claim it,
     * because a leader that was paused may not know of its successor yet.
     */
    private Optional<Integer> leading(List<Node> running) {
        return running.stream()
                .map(node -> client.statusAsync(node.clientAddress()))
                .flatMap(call -> call.handle((status, failed) -> Stream.ofNullable(status)).join())
                .filter(status -> status.role() == Role.LEADER)
                .max(Comparator.comparingLong(status -> status.header().term()))
                .map(leader -> endpoints().indexOf(leader.address()) + 1);
    }

    private boolean isMajority(List<Node> some) {
        return some.size() > nodes.size() / 2;
    }

    /** The members that can respond: neither dead nor paused. */
    private List<Node> running() {
        return nodes.stream().filter(node -> node.isAlive() && !paused.contains(node)).toList();
    }

    /** Kills a member, as {@code kill -9} does. Its data stays. */
    public void kill(int number) {
        Node node = node(number);
        node.kill();
        paused.remove(node);
    }

    /** Stops a member as SIGTERM does: a leader first transfers its leadership. Its data stays. */
    public void stop(int number) {
        resume(number);
        Node node = node(number);
        if (node.isAlive()) node.stop();
    }

    /** Freezes a member. Its connections stay open, but it responds to nothing. */
    public void pause(int number) {
        Node node = node(number);
        if (!node.isAlive()) throw new IllegalStateException(node.id() + " does not run");
        node.pause();
        paused.add(node);
    }

    /** Continues a member that was paused. */
    public void resume(int number) {
        Node node = node(number);
        if (paused.remove(node)) node.resume();
    }

    /**
     * Starts a member again, with the data that it had. Kills it first if it is running. Then waits
     * until all running members are ready. If they are not a majority, waits only until they
     * respond.
     */
    public void restart(int number) {
        kill(number);
        node(number).start();
        List<Node> running = running();
        MemberWaiter.awaitPage(isMajority(running) ? "/readyz" : "/livez", running);
    }

    private Node node(int number) {
        if (number >= 1 && number <= nodes.size()) return nodes.get(number - 1);
        throw new IllegalArgumentException("no member " + number + " among " + nodes.size());
    }

    @Override
    public void close() {
        // Clear the interrupt flag during the cleanup. JUnit interrupts a test that times out, and
        // calls to Docker fail on an interrupted thread.
        boolean wasInterrupted = Thread.interrupted();
        try {
            client.close();
            nodes.forEach(Node::close);
            certificates.ifPresent(Certificates::close);
        } finally {
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }
}
