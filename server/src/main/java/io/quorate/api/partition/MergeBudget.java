package io.quorate.api.partition;

import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit on what the calls across partitions hold at this node. One keyspace gets two thirds of it
 * at most, so it cannot shut the others out. Owned by the event loop.
 */
final class MergeBudget {

    private final int max;
    private final String name;
    private final GrpcErrors errors;
    private final Map<GroupId, Integer> byKeyspace = new HashMap<>();
    private int held;

    /** {@code name} is that of the limit in the error. */
    MergeBudget(int max, String name, GrpcErrors errors) {
        this.max = max;
        this.name = name;
        this.errors = errors;
    }

    /** What one call holds. */
    final class Claim {

        private final GroupId keyspace;
        private int amount;

        /** A keyspace is named by its first group. */
        Claim(GroupId keyspace) {
            this.keyspace = keyspace;
        }

        /** Sets what the call holds, unless that is more than is left. */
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

        /** Sets what the call holds, or throws a gRPC error. */
        void hold(int wanted) {
            if (!tryHold(wanted)) throw errors.of(new Failure.Overloaded(name));
        }
    }
}
