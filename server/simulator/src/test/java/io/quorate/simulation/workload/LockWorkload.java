package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.ExactlyOnceClient;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedCaller;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Takes a lock, writes behind its fence, and releases or abandons it. Sometimes it breaks another
 * holder's lock, as a lease expiry would. That holder is not notified and keeps writing, and may do
 * so for a while even after it finds out.
 */
public final class LockWorkload implements Participant, SimulatedCaller.Listener {

    private static final long MILLISECOND = 1_000_000;
    private static final int WRITES_MAX = 8;

    private final World world;
    private final ResponseCheck responseCheck;
    private final SimulatedCaller caller;
    private final SplittableRandom random;
    private final Bytes lock;
    private long created;
    private int writesLeft;
    private boolean isStopped;

    /**
     * @param lock of several who want it
     * @param number unique among all callers of the run
     */
    public LockWorkload(
            SimulatedClient client,
            World world,
            ResponseCheck responseCheck,
            Optional<ExactlyOnceClient> registrant,
            Bytes lock,
            int number) {
        this.world = world;
        this.responseCheck = responseCheck;
        this.lock = lock;
        caller = new SimulatedCaller(client, world, responseCheck, number, registrant, this);
        random = world.randomness().of("lock holder", number);
    }

    @Override
    public void begin() {
        later(500 * MILLISECOND);
    }

    private void later(long mostNanos) {
        long pause = Randomness.logarithmic(random, MILLISECOND, mostNanos);
        world.scheduler().after(pause, this::next);
    }

    private void next() {
        if (isStopped) return;
        call(created == 0 ? take() : writesLeft > 0 ? write() : new Operation.Request.Delete(lock));
    }

    private void call(Operation.Request request) {
        long timeout = Randomness.logarithmic(random, 50 * MILLISECOND, 2_000 * MILLISECOND);
        caller.call(request, Optional.empty(), timeout);
    }

    private Operation.Request take() {
        Bytes value = WrittenValues.of(responseCheck.next(), 0);
        return new Operation.Request.PutIf(lock, new Operation.Condition.IsAbsent(), value);
    }

    private Operation.Request write() {
        writesLeft--;
        Bytes value = WrittenValues.of(responseCheck.next(), random.nextInt(40));
        var put = new Operation.Request.Put(Bytes.utf8("guarded"), value);
        if (random.nextBoolean()) return new Operation.Request.Fenced(lock, created, put);
        var another = new Operation.Request.Put(Bytes.utf8("guarded too"), value);
        return new Operation.Request.Fenced(
                lock, created, new Operation.Request.Txn(List.of(put, another)));
    }

    @Override
    public void ended(Operation operation, Optional<Operation.Reply> reply) {
        switch (operation.request) {
            case Operation.Request.PutIf _ -> asked(reply);
            case Operation.Request.Delete _ -> created = 0;
            case Operation.Request.Fenced _ -> {
                boolean isLost = operation.status == Operation.Status.NOT_DONE;
                if (isLost && random.nextBoolean()) created = 0;
            }
            case Operation.Request.Put _,
                    Operation.Request.Get _,
                    Operation.Request.Range _,
                    Operation.Request.DeleteRange _,
                    Operation.Request.Txn _ ->
                    throw new AssertionError("it did not ask for " + operation);
        }
        if (!isStopped && mayTake(reply)) breakLock();
        else later(random.nextInt(5) == 0 ? 3_000 * MILLISECOND : 200 * MILLISECOND);
    }

    private void asked(Optional<Operation.Reply> reply) {
        if (reply.isEmpty()) return;
        if (!(reply.get() instanceof Operation.Reply.Done(long revision))) return;
        world.hit(Situation.LOCK_TAKEN);
        created = revision;
        writesLeft = 1 + random.nextInt(WRITES_MAX);
    }

    /** Another holds it, and may have gone away with it. */
    private boolean mayTake(Optional<Operation.Reply> reply) {
        return reply.isPresent()
                && reply.get() instanceof Operation.Reply.Unmet
                && random.nextInt(3) == 0;
    }

    private void breakLock() {
        world.hit(Situation.LOCK_TAKEN_FROM_ANOTHER);
        call(new Operation.Request.Delete(lock));
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isIdle() {
        return !caller.isCalling();
    }
}
