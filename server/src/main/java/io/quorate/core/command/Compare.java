package io.quorate.core.command;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A condition of a transaction. Every existing key in {@code keys} must meet it. If none exists, it
 * is tested on an absent key, which has no value and whose numeric fields are all 0. So a version
 * of 0 means absence, as in etcd v3.
 */
public record Compare(Keys keys, Test test) {

    /** How the found value must compare to the operand. */
    public enum Relation {
        /** The found value equals the operand. */
        EQUAL,
        /** The found value differs from the operand. */
        NOT_EQUAL,
        /** The found value is less than the operand. */
        LESS,
        /** The found value is greater than the operand. */
        GREATER;

        boolean holds(int comparison) {
            return switch (this) {
                case EQUAL -> comparison == 0;
                case NOT_EQUAL -> comparison != 0;
                case LESS -> comparison < 0;
                case GREATER -> comparison > 0;
            };
        }
    }

    /** A numeric field of a key's version. */
    public enum Field {
        /** How often the key was written since its creation. */
        VERSION,
        /** The revision at which the key was created. */
        CREATE_REVISION,
        /** The revision at which the key was last written. */
        MOD_REVISION,
        /** The id of the lease that the key is attached to. */
        LEASE;

        long of(Version version) {
            return switch (this) {
                case VERSION -> version.version();
                case CREATE_REVISION -> version.createRevision();
                case MOD_REVISION -> version.modRevision();
                case LEASE -> version.lease();
            };
        }
    }

    /** A test of one version. */
    public sealed interface Test {

        /** Compares a numeric field of the version. */
        record Number(Field field, Relation relation, long operand) implements Test {}

        /** Compares the version's value, in unsigned byte order. */
        record Value(Relation relation, Bytes operand) implements Test {}
    }

    /** Whether the test holds for a version. An empty one stands for an absent key. */
    public boolean holds(Optional<Version> found) {
        return switch (test) {
            case Test.Number(Field field, Relation relation, long operand) ->
                    relation.holds(Long.compare(found.map(field::of).orElse(0L), operand));
            case Test.Value(Relation relation, Bytes operand) ->
                    found.isPresent() && relation.holds(found.get().value().compareTo(operand));
        };
    }
}
