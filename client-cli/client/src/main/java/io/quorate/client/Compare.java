package io.quorate.client;

/**
 * A condition of a transaction. Every existing key among {@code keys} must meet it. If none exists,
 * tests of numbers such as the version or a revision see 0, and every test of the value fails.
 */
public record Compare(Keys keys, Test test) {

    /** How the found value must relate to the operand. Values compare as unsigned bytes. */
    public enum Relation {
        /** The found value equals the operand. */
        EQUAL,
        /** The found value differs from the operand. */
        NOT_EQUAL,
        /** The found value is less. */
        LESS,
        /** The found value is greater. */
        GREATER
    }

    /** A number that each version of a key has. */
    public enum Field {
        /** How often the key was written since its creation; 0: it does not exist. */
        VERSION,
        /** The revision at which the key was created. */
        CREATE_REVISION,
        /** The revision of the key's last change. */
        MOD_REVISION,
        /** The lease that the key is attached to; 0: none. */
        LEASE
    }

    /** A condition on one version of a key. */
    public sealed interface Test {

        /** Compares a numeric field of the key, such as its version. */
        @SuppressWarnings("AvoidCommonTypeNames") // programs use this name
        record Number(Field field, Relation relation, long operand) implements Test {}

        /** Compares the key's value. */
        record Value(Relation relation, Bytes operand) implements Test {}
    }

    /** The key does not exist. */
    public static Compare absent(Bytes key) {
        return number(Keys.of(key), Field.VERSION, Relation.EQUAL, 0);
    }

    /** The key exists. */
    public static Compare exists(Bytes key) {
        return number(Keys.of(key), Field.VERSION, Relation.GREATER, 0);
    }

    /** Holds if the key was last changed at this revision. With 0, holds if the key is absent. */
    public static Compare unchangedSince(Bytes key, long modRevision) {
        return number(Keys.of(key), Field.MOD_REVISION, Relation.EQUAL, modRevision);
    }

    /** The key holds this value. */
    public static Compare holds(Bytes key, Bytes value) {
        return value(Keys.of(key), Relation.EQUAL, value);
    }

    /** Compares a numeric field of each key with the operand. */
    public static Compare number(Keys keys, Field field, Relation relation, long operand) {
        return new Compare(keys, new Test.Number(field, relation, operand));
    }

    /** Compares the value of each key with the operand. */
    public static Compare value(Keys keys, Relation relation, Bytes operand) {
        return new Compare(keys, new Test.Value(relation, operand));
    }
}
