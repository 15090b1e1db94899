package io.quorate.core.command;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A condition of a transaction. Every live key among its keys must meet it. If none is live, the
 * condition applies to an absent key, which has no value and whose numbers are all 0. So a version
 * of 0 means absence, as in etcd v3.
 */
public record Compare(Keys keys, Test test) {

    /** How the found value must compare to the operand. */
    public enum Relation {
        /** They are the same. */
        EQUAL,
        /** They are not. */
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

    /** A number that each version has. */
    public enum Field {
        /** How often the key was written since its creation. */
        VERSION,
        /** When it was created. */
        CREATE_REVISION,
        /** When it was written last. */
        MOD_REVISION,
        /** The lease it is attached to. */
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

        /** On one of its numbers. */
        record Number(Field field, Relation relation, long operand) implements Test {}

        /** On its value, in unsigned byte order. */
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
