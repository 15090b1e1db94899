package io.quorate.deploy.chaos;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RequestOptions;
import io.quorate.client.Siblings;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.TestCertificates;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A quorum keyspace, and a client at each member. Used by one thread. */
final class ChaosRing implements AutoCloseable {

    /** A member waits for replicas for half of this, and never longer. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private final String keyspace;
    private final List<ChaosMember> members;
    private final List<String> replicas;
    private final Map<ChaosMember, KvClient> clients = new HashMap<>();

    /** Creates the keyspace. Waits until a new cluster has agreed on its version. */
    ChaosRing(KvClient admin, String keyspace, int copies, List<ChaosMember> members) {
        this(admin, keyspace, QuorumSettings.of(copies, 2, 2), members);
    }

    ChaosRing(KvClient admin, String keyspace, QuorumSettings settings, List<ChaosMember> members) {
        this.keyspace = keyspace;
        this.members = members;
        Polling.retry(keyspace + " is created", _ -> create(admin, settings));
        replicas = admin.keyspaces().describe(keyspace).keyspace().ring().orElseThrow().replicas();
    }

    private boolean create(KvClient admin, QuorumSettings settings) {
        try {
            admin.keyspaces().createQuorum(keyspace, KeyspaceLimits.NONE, settings);
            return true;
        } catch (KvException why) {
            if (why.reason() == Reason.KEYSPACE_EXISTS) return true;
            if (why.reason() == Reason.UNSUPPORTED) return false;
            throw why;
        }
    }

    List<ChaosMember> replicas() {
        return members.stream().filter(member -> replicas.contains(member.id())).toList();
    }

    /** All members of the cluster except these. */
    List<ChaosMember> allBut(List<ChaosMember> these) {
        return members.stream().filter(member -> !these.contains(member)).toList();
    }

    /** Reads at a member. */
    Siblings get(ChaosMember member, int r, Bytes key) {
        return callAt(member, r, client -> client.siblings(key), Siblings::header);
    }

    /** Writes at a member, and returns the context of the new value. */
    KeyContext put(ChaosMember member, int w, Bytes key, String value, KeyContext replaced) {
        return callAt(member, w, client -> client.put(key, Bytes.utf8(value), replaced).header())
                .context();
    }

    /** Makes a call with this R and W at a member. */
    Header callAt(ChaosMember member, int quorum, Function<KvClient, Header> call) {
        return callAt(member, quorum, call, Function.identity());
    }

    /**
     * A client goes to another member if its own is slow, and stays there. That spoils the attempt,
     * and the next call gets a new client.
     */
    private <T> T callAt(
            ChaosMember member,
            int quorum,
            Function<KvClient, T> call,
            Function<T, Header> header) {
        KvClient client = clients.computeIfAbsent(member, this::open);
        var options = client.options().withQuorum(QuorumOptions.of(quorum, quorum));
        T response = call.apply(client.with(options));
        String node = header.apply(response).node();
        if (node.equals(member.id())) return response;
        clients.remove(member).close();
        throw new Polling.InvalidAttemptException(node + " answered for " + member.id());
    }

    private KvClient open(ChaosMember member) {
        var options = RequestOptions.defaults().withKeyspace(keyspace).withTimeout(CALL_TIMEOUT);
        return TestCertificates.clientBuilder()
                .endpoints(List.of(member.clientAddress()))
                .options(options)
                .build();
    }

    /** Whether a replica answers by itself, with exactly these values. That repairs nothing. */
    boolean holds(ChaosMember replica, Bytes key, List<String> values) {
        Siblings found = get(replica, 1, key);
        return found.header().quorum().orElseThrow().replicas().equals(List.of(replica.id()))
                && texts(found).equals(values);
    }

    /** The values in alphabetical order, because siblings come in no promised one. */
    static List<String> texts(Siblings found) {
        return found.values().stream().map(value -> value.text().orElseThrow()).sorted().toList();
    }

    @Override
    public void close() {
        clients.values().forEach(KvClient::close);
    }
}
