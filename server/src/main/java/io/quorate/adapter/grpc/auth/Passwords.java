package io.quorate.adapter.grpc.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.AccessErrors;
import io.quorate.adapter.grpc.call.GrpcErrors;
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
import java.util.function.Supplier;

/** Hashes and checks passwords off the loop, and remembers the right ones. On the loop. */
public final class Passwords {

    /** About a quarter of a minute of work. */
    private static final int WAITING_MAX = 64;

    private static final int REMEMBERED_MAX = 4_096;

    private final int rounds;
    private final CryptoWorker worker;
    private final Throttle throttle;

    /** The right passwords, as HMACs under a key of this process, by their stored hashes. */
    private final RecentlyUsed<String, Bytes> remembered = new RecentlyUsed<>(REMEMBERED_MAX);

    /** The callers that wait for the same check, so that many clients of one user cost one hash. */
    private final Map<Bytes, List<Consumer<Boolean>>> checks = new HashMap<>();

    private final byte[] key = Secrets.random(32);
    private volatile long hashes;

    Passwords(Executor loop, LongSupplier clock, int rounds) {
        this.rounds = rounds;
        this.worker = new CryptoWorker("passwords", WAITING_MAX, loop);
        this.throttle = Throttle.ofSignIns(clock);
    }

    /** Passes the hash of a new password on; an empty one for an empty password. */
    public void hash(
            String password, Consumer<StatusRuntimeException> refused, Consumer<String> then) {
        if (password.isEmpty()) then.accept("");
        else
            Secrets.whyInvalidPassword(password)
                    .ifPresentOrElse(
                            why -> refused.accept(GrpcErrors.invalid(why)),
                            () ->
                                    worker.run(
                                            () -> Secrets.hashPassword(password, rounds),
                                            refused,
                                            then));
    }

    /**
     * Checks a password. An unknown user costs as much as a wrong password, and gets the same
     * refusal. Each attempt is charged before it waits, so a full queue tells nothing for free.
     */
    public void check(
            Optional<User> user,
            String name,
            String password,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<User> then) {
        Optional<StatusRuntimeException> throttled = throttle.take(address);
        if (throttled.isPresent()) {
            refused.accept(throttled.get());
            return;
        }

        String hash =
                user.map(User::passwordHash)
                        .filter(its -> !its.isEmpty())
                        .orElseGet(() -> Secrets.hashOfNoPassword(rounds));
        Bytes attempt = Secrets.hmac(key, name.length() + " " + name + hash + password);
        Consumer<Boolean> checked =
                isRight -> {
                    if (!isRight) {
                        refused.accept(AccessErrors.wrongPassword());
                        return;
                    }
                    throttle.refund(address);
                    remembered.put(hash, attempt);
                    then.accept(user.orElseThrow());
                };
        if (remembered.get(hash).filter(attempt::equals).isPresent()) checked.accept(true);
        else await(attempt, () -> Secrets.matches(password, hash), refused, checked);
    }

    private void await(
            Bytes attempt,
            Supplier<Boolean> check,
            Consumer<StatusRuntimeException> refused,
            Consumer<Boolean> then) {
        List<Consumer<Boolean>> waiting = checks.computeIfAbsent(attempt, _ -> new ArrayList<>());
        waiting.add(then);
        if (waiting.size() > 1) return;
        worker.run(
                check,
                full -> {
                    checks.remove(attempt);
                    refused.accept(full);
                },
                isRight -> {
                    hashes = hashes + 1;
                    checks.remove(attempt).forEach(each -> each.accept(isRight));
                });
    }

    /** How many passwords were checked by their slow hash. Any thread may call this. */
    public long hashes() {
        return hashes;
    }

    void stop() {
        worker.stop();
    }
}
