package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.User;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Hashes and checks passwords on a worker thread, and caches results. Call on the event loop. */
public final class Passwords {

    /** The limit on queued password hashes: about 15 seconds of work. */
    private static final int WAITING_MAX = 64;

    /** The limit on queued checks per address, so that one address cannot fill the queue. */
    static final int WAITING_PER_ADDRESS_MAX = WAITING_MAX / 2;

    private static final int REMEMBERED_MAX = 4_096;

    private static final long BUSY_MILLIS = 1_000;

    /**
     * A sign-in attempt whose result is not cached, so the slow password hash must be computed to
     * check it.
     */
    private record Guess(Bytes hmac, String password, String hash, String address) {}

    private final int rounds;
    private final CryptoWorker worker;
    private final AttemptLimiter throttle;

    /**
     * Caches verified passwords, to skip the slow hash. Maps a stored password hash to an HMAC of
     * the correct password. The HMAC key is random and known only to this process.
     */
    private final RecentlyUsed<String, Bytes> remembered = new RecentlyUsed<>(REMEMBERED_MAX);

    /**
     * HMACs of failed sign-ins. Repeating a failed sign-in tests no new password, so the repeat
     * does not count toward the rate limit.
     */
    private final RecentlyUsed<Bytes, Boolean> wrong = new RecentlyUsed<>(REMEMBERED_MAX);

    /** The number of pending password checks per client IPv4 address or IPv6 /64 prefix. */
    private final Map<String, Integer> waiting = new HashMap<>();

    /** The callers waiting for each password check. Identical sign-ins share one slow hash. */
    private final Map<Bytes, List<Consumer<Boolean>>> checks = new HashMap<>();

    private final byte[] key = Secrets.random(32);
    private volatile long hashes;

    Passwords(Executor loop, LongSupplier clock, int rounds) {
        this.rounds = rounds;
        this.worker = new CryptoWorker("passwords", WAITING_MAX, loop);
        this.throttle = AttemptLimiter.ofSignIns(clock);
    }

    /** Hashes a new password. An empty password gives an empty hash. */
    public void hash(
            String password, Consumer<StatusRuntimeException> refused, Consumer<String> then) {
        Optional<String> invalid = Secrets.whyInvalidPassword(password);
        if (password.isEmpty()) then.accept("");
        else if (invalid.isPresent()) refused.accept(GrpcErrors.invalid(invalid.get()));
        else worker.run(() -> Secrets.hashPassword(password, rounds), refused, then);
    }

    /**
     * Checks a password. An unknown user is refused with the same error and delay as a wrong
     * password.
     *
     * <p>Two kinds of attempt count toward a rate limit on the client's IP address: a wrong
     * password that was not tried before, and an attempt that is refused because too many passwords
     * are waiting to be checked. A successful attempt never counts.
     */
    public void check(
            Optional<User> user,
            String name,
            String password,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<User> then) {
        Optional<StatusRuntimeException> throttled = throttle.whyNot(address);
        if (throttled.isPresent()) {
            refused.accept(throttled.get());
            return;
        }

        String hash =
                user.filter(User::hasPassword)
                        .map(User::passwordHash)
                        .orElseGet(() -> Secrets.hashOfNoPassword(rounds));
        Bytes attempt = Secrets.hmac(key, name.length() + " " + name + hash + password);
        Consumer<Boolean> checked =
                isRight -> {
                    if (isRight) then.accept(user.orElseThrow());
                    else refused.accept(AccessErrors.wrongPassword());
                };
        if (remembered.get(hash).filter(attempt::equals).isPresent()) checked.accept(true);
        else if (wrong.get(attempt).isPresent()) checked.accept(false);
        else if (checks.containsKey(attempt)) checks.get(attempt).add(checked);
        else begin(new Guess(attempt, password, hash, address), refused, checked);
    }

    private void begin(
            Guess guess, Consumer<StatusRuntimeException> refused, Consumer<Boolean> then) {
        String network = AttemptLimiter.network(guess.address);
        if (waiting.getOrDefault(network, 0) >= WAITING_PER_ADDRESS_MAX) {
            throttle.charge(guess.address);
            refused.accept(
                    AccessErrors.tooMany("attempts to sign in from this address", BUSY_MILLIS));
            return;
        }
        waiting.merge(network, 1, Integer::sum);
        checks.put(guess.hmac, new ArrayList<>(List.of(then)));
        worker.run(
                () -> Secrets.matches(guess.password, guess.hash),
                full -> {
                    end(guess);
                    throttle.charge(guess.address);
                    refused.accept(full);
                },
                isRight -> {
                    hashes = hashes + 1;
                    if (isRight) {
                        remembered.put(guess.hash, guess.hmac);
                    } else {
                        wrong.put(guess.hmac, true);
                        throttle.charge(guess.address);
                    }
                    end(guess).forEach(each -> each.accept(isRight));
                });
    }

    /** Ends the check of a password, and returns the callbacks that wait for its result. */
    private List<Consumer<Boolean>> end(Guess guess) {
        waiting.compute(
                AttemptLimiter.network(guess.address), (_, count) -> count == 1 ? null : count - 1);
        return checks.remove(guess.hmac);
    }

    /** How many password checks had to compute the slow hash. Any thread may call this. */
    public long hashes() {
        return hashes;
    }

    void stop() {
        worker.stop();
    }
}
