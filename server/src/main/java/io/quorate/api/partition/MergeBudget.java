package io.quorate.api.partition;

import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;

import java.util.HashMap;
import java.util.Map;

/**
 * A node-wide limit on one resource (memory, or outstanding requests) used by calls that span
 * partitions. One keyspace may use at most two thirds, so it cannot starve the others. Owned by the
 * event loop.
 */
final class MergeBudget {

    private final int max;
    private final String name;
    private final GrpcErrors errors;
    private final Map<GroupId, Integer> byKeyspace = new HashMap<>();
    private int held;

    /** {@code name} identifies this limit in the "overloaded" error. */
    MergeBudget(int max, String name, GrpcErrors errors) {
        this.max = max;
        this.name = name;
        this.errors = errors;
    }

    /** The amount of this budget that one call has reserved. */
    final class Claim {

        private final GroupId keyspace;
        private int amount;

        /**
         * Creates an empty reservation for a call.
         *
         * @param keyspace the call's keyspace, identified by the group of its first partition
         */
        Claim(GroupId keyspace) {
            this.keyspace = keyspace;
        }

        /**
         * Changes the call's reservation to {@code wanted}. Returns false, and changes nothing, if
         * that would exceed the node's or the keyspace's limit.
         */
        boolean tryHold(int wanted) {
            int more = wanted - amount;
            if (more == 0) return true;
            int ofKeyspace = byKeyspace.getOrDefault(keyspace, 0) + more;
            if (held + more > max || ofKeyspace > max * 2 / 3) return false;
            if (ofKeyspace == 0) byKeyspace.remove(keyspace);
            else byKeyspace.put(keyspace, ofKeyspace);
            held += more;
            amount = wanted;
            return true;
        }

        /**
         * Like {@link #tryHold}, but throws a gRPC "overloaded" error instead of returning false.
         */
        void hold(int wanted) {
            if (!tryHold(wanted)) throw errors.of(new Failure.Overloaded(name));
        }
    }
}
