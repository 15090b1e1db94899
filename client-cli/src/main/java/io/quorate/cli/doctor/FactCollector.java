package io.quorate.cli.doctor;

import com.google.protobuf.InvalidProtocolBufferException;

import io.quorate.cli.status.ClusterHealth;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberDescription;
import io.quorate.client.core.Reason;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;
import io.quorate.wire.Address;
import io.quorate.wire.HandshakeErrors;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks all members for their diagnostic facts. The collector first asks the given endpoints. One
 * endpoint is enough, because its response lists the other members. The collector then asks each
 * listed member twice: directly, and through the node that listed it. The requests run
 * concurrently, so an unresponsive member delays no other. A collector is used once, by one thread.
 */
final class FactCollector {

    /** The doctor tries to reach each member through at most this many other nodes. */
    private static final int RELAYS_MAX = 3;

    /**
     * How long to wait for the remaining members after the first member has responded, in fifths of
     * the timeout (3 means 60%). The wait for the first response gets the whole timeout, because it
     * can include a slow sign-in.
     */
    private static final int WAIT_FIFTHS = 3;

    /**
     * The errors that prove that a node is running, although it refused the request. {@code
     * NOT_CONFIRMED} is such a refusal: the node's copy of the permissions denies the call, and the
     * node cannot reach a leader to check that the copy is current.
     */
    private static final Set<Reason> REFUSALS =
            EnumSet.of(
                    Reason.UNAUTHENTICATED,
                    Reason.PERMISSION_DENIED,
                    Reason.NOT_CONFIRMED,
                    Reason.OVERLOADED,
                    Reason.STATE_UNSOUND);

    private final KvClient client;
    private final long waitNanos;
    private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();
    private final Set<String> asked = new HashSet<>();
    private final Set<String> unanswered = new LinkedHashSet<>();
    private final Map<String, Integer> relays = new HashMap<>();
    private final Map<String, Facts.Answer> answers = new TreeMap<>();
    private final Map<String, KvException> errors = new LinkedHashMap<>();

    /**
     * The ids of the members that were asked through another node and have not answered yet. An id
     * appears once for each such request.
     */
    private final List<String> awaited = new ArrayList<>();

    private long deadlineNanos;

    private FactCollector(KvClient client, Duration timeout) {
        this.waitNanos = timeout.toNanos() / 5 * WAIT_FIFTHS;
        this.client = client.with(client.options().withTimeout(timeout));
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Collects the facts of the nodes that answer within the timeout. The fields that come from the
     * operator's options, such as {@code gone}, are left empty.
     *
     * @throws KvException if the cluster refuses the user, or after Ctrl-C
     */
    static Facts collect(KvClient client, List<String> endpoints, Duration timeout) {
        Instant time = Instant.now();
        var collector = new FactCollector(client, timeout);
        List<String> distinct = endpoints.stream().distinct().toList();
        distinct.forEach(collector::ask);
        collector.await();
        collector.requireAccess();
        return new Facts(
                time,
                distinct,
                List.copyOf(collector.answers.values()),
                collector.failures(),
                Set.of(),
                List.of(),
                List.of(),
                Optional.empty());
    }

    private void await() {
        try {
            while (!unanswered.isEmpty() || !awaited.stream().allMatch(this::isKnown)) {
                Runnable next =
                        results.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) return;
                next.run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isKnown(String id) {
        return answers.values().stream()
                .anyMatch(answer -> answer.id().equals(id) && answer.facts().hasDirectory());
    }

    private void ask(String address) {
        if (!asked.add(address)) return;
        unanswered.add(address);
        request(
                client,
                address,
                facts -> {
                    unanswered.remove(address);
                    add(new Facts.Answer(Optional.of(address), facts));
                    askOthers(address, facts);
                },
                why -> {
                    unanswered.remove(address);
                    errors.put(address, why);
                });
    }

    private void askOthers(String relay, MemberFacts facts) {
        String self = facts.getStatus().getHeader().getNode();
        for (Member other : facts.getStatus().getMembersList()) {
            String id = other.getId();
            if (id.equals(self) || isKnown(id)) continue;
            if (Address.isValid(other.getClientAddress())) ask(other.getClientAddress());
            if (other.getConnected() && relays.merge(id, 1, Integer::sum) <= RELAYS_MAX)
                askThrough(relay, id);
        }
    }

    private void askThrough(String relay, String id) {
        awaited.add(id);
        request(
                client.atMember(id),
                relay,
                facts -> {
                    awaited.remove(id);
                    add(new Facts.Answer(Optional.empty(), facts));
                    askOthers(relay, facts);
                },
                _ -> awaited.remove(id));
    }

    private void request(
            KvClient at,
            String address,
            Consumer<MemberFacts> answered,
            Consumer<KvException> failed) {
        var _ =
                at.describeAsync(address)
                        .whenComplete((description, failure) ->
                                results.add(() -> {
                                    if (failure == null) answered.accept(decode(description));
                                    else failed.accept(cause(failure));
                                }));
    }

    private static MemberFacts decode(MemberDescription description) {
        try {
            return MemberFacts.parseFrom(description.facts().toArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("the client has encoded these facts", impossible);
        }
    }

    private static KvException cause(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof KvException why)) throw new CompletionException(cause);
        if (why.reason() == Reason.CANCELLED) throw why;
        return why;
    }

    /**
     * Records a member's answer. A member can answer both directly and through a node that forwards
     * the request. If that node runs an older release, the forwarded answer has only the member's
     * status and lacks the other facts. So of two answers, this method keeps the fuller one.
     */
    private void add(Facts.Answer answer) {
        long nowNanos = System.nanoTime();
        if (deadlineNanos - nowNanos > waitNanos) deadlineNanos = nowNanos + waitNanos;
        answers.merge(
                answer.id() + "@" + answer.clusterId(),
                answer,
                (old, next) ->
                        new Facts.Answer(
                                old.address().or(next::address),
                                old.facts().hasDirectory() ? old.facts() : next.facts()));
    }

    /**
     * Throws if the cluster rejects the user, so that a wrong login is not diagnosed as an outage.
     *
     * <p>One "permission denied" error is enough to throw. Other rejections can be the node's
     * fault: a node that missed a disaster recovery rejects even a valid auth token. So those
     * rejections are thrown only if no confirmed member has answered. A member with a new data
     * directory is confirmed once all other members have accepted that directory.
     */
    private void requireAccess() {
        boolean isAccepted =
                answers.values().stream().anyMatch(answer -> !answer.facts().getUnconfirmed());
        for (KvException why : errors.values()) {
            if (why.reason() == Reason.PERMISSION_DENIED
                    || (!isAccepted && kindOf(why) == Facts.Failure.Kind.DENIED)) throw why;
        }
    }

    private List<Facts.Failure> failures() {
        List<Facts.Failure> failures = new ArrayList<>();
        errors.forEach((address, why) ->
                failures.add(
                        new Facts.Failure(
                                address, kindOf(why), why.facts().replace(address + ": ", ""))));
        for (String address : unanswered)
            failures.add(
                    new Facts.Failure(address, Facts.Failure.Kind.SILENT, "no answer in time"));
        return failures;
    }

    private static Facts.Failure.Kind kindOf(KvException why) {
        if (why.facts().contains(ClusterHealth.LOST_DISK)) return Facts.Failure.Kind.WIPED;
        // A failed TLS handshake proves that a process is running at the address.
        return REFUSALS.contains(why.reason()) || why.facts().contains(HandshakeErrors.PREFIX)
                ? Facts.Failure.Kind.DENIED
                : Facts.Failure.Kind.SILENT;
    }
}
