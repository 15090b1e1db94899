package io.quorate.cli.kv;

import io.quorate.cli.base.RingWrites;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.ConflictException;
import io.quorate.client.GetResult;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Update;
import io.quorate.client.UpdateResult;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

@Command(
        name = "incr",
        description = "Adds to the number that a key holds, and prints the sum.",
        footer = {
            "",
            "The value is a decimal number of 64 bits. A key that does not exist counts as 0. For",
            "any other value, or if the sum does not fit, the exit code is 1. Callers at the same",
            "time lose no addition. The key keeps its lease, or the rest of its time to live.",
            "",
            "A quorum keyspace must have been created with '--conflict counter'. After exit code 4",
            "another 'incr' may count twice.",
            "",
            "Examples:",
            "  kvctl incr visits",
            "  kvctl incr stock -3"
        })
public final class IncrCommand extends WriteCommand {

    private static final Duration TTL_MIN = Duration.ofSeconds(1);

    /** The longest random backoff after a compare-and-set has lost to another caller. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BY",
            description = "What to add. It may be negative. Default: 1")
    private long addend = 1;

    @Mixin private UpdateQuorumOptions quorum;

    @Override
    protected QuorumOptions quorum() {
        return quorum.options();
    }

    @Override
    protected int run(Kv store) throws IOException {
        long deadline = System.nanoTime() + globals().timeout().toNanos();
        do {
            // A stale read is harmless here: the compare-and-set fails, and the loop retries.
            Optional<GetResult> read = readUnlessInRing(store);
            if (read.isEmpty()) {
                UpdateResult counted = store.update(bytes(key), new Update.Increment(addend));
                return report(counted.sum(), counted.header());
            }
            Optional<KeyValue> found = read.get().kv();
            OptionalLong before =
                    found.map(kv -> RingWrites.number(kv.value())).orElse(OptionalLong.of(0));
            if (before.isEmpty())
                return refuseUnchanged(
                        "NOT_A_NUMBER", "the value is not a whole number of 64 bits");
            long sum;
            try {
                sum = Math.addExact(before.getAsLong(), addend);
            } catch (ArithmeticException overflow) {
                return refuseUnchanged("OVERFLOW", "the sum does not fit into 64 bits");
            }
            Optional<TxnResult> done =
                    compareAndSet(found, sum).map(store::txn).filter(TxnResult::succeeded);
            if (done.isPresent()) return report(sum, done.get().header());
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_NANOS_MAX));
        } while (System.nanoTime() - deadline < 0);
        String why = "the key kept changing or was about to expire; nothing was changed. Try again";
        printError("DEADLINE_PASSED", why);
        return ExitCode.UNREACHABLE;
    }

    /**
     * Reads the key for a compare-and-set. Returns empty in a quorum (Dynamo-style) keyspace, which
     * needs no compare-and-set because its replicas add up a counter's increments themselves.
     */
    private Optional<GetResult> readUnlessInRing(Kv store) {
        try {
            return Optional.of(store.get(bytes(key)))
                    .filter(read -> read.header().quorum().isEmpty());
        } catch (ConflictException onlyInARing) {
            return Optional.empty();
        }
    }

    private int report(long sum, Header header) throws IOException {
        return print(Long.toString(sum), json -> json.field("sum", sum).header(header));
    }

    /**
     * A transaction that stores the sum if the key is unchanged, and keeps the key's remaining TTL.
     *
     * <p>Returns empty if the key expires within a second, because a put cannot set so short a TTL.
     * Rounding the TTL up to one second is not an option: a busy counter would then never expire.
     */
    private Optional<Txn> compareAndSet(Optional<KeyValue> found, long sum) {
        Bytes name = bytes(key);
        Bytes value = Bytes.utf8(Long.toString(sum));
        long revision = found.map(KeyValue::modRevision).orElse(0L);
        long lease = found.map(KeyValue::lease).orElse(0L);
        Txn unchanged = Txn.when(Compare.unchangedSince(name, revision));
        if (lease < Limits.OWN_LEASE_MIN) {
            return Optional.of(unchanged.then(Txn.put(name, value, lease)));
        }
        Duration left = timeLeft(lease);
        if (left.compareTo(TTL_MIN) < 0) return Optional.empty();
        return Optional.of(unchanged.then(Txn.put(name, value, left)));
    }

    private Duration timeLeft(long lease) {
        try {
            return client().leases().timeToLive(lease).left();
        } catch (OutcomeUnknownException lost) {
            // A zero TTL makes the caller skip its write and retry, which asks for the TTL again.
            return Duration.ZERO;
        } catch (KvException why) {
            if (why.reason() != Reason.LEASE_NOT_FOUND) throw why;
            return Duration.ZERO;
        }
    }
}
