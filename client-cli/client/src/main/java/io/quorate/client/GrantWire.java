package io.quorate.client;

import io.quorate.v1.RoleGrant;

/** Translates grants to and from their messages. */
final class GrantWire {

    /** A zero byte. Appended to a key, it gives the next key in order. */
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private GrantWire() {}

    static RoleGrant message(Grant grant) {
        Keys.Range range =
                grant.keys() instanceof Keys.One one
                        ? new Keys.Range(one.key(), one.key().concat(ZERO))
                        : (Keys.Range) grant.keys();
        return RoleGrant.newBuilder()
                .setRight(message(grant.right()))
                .setKeyspace(grant.keyspace())
                .setStart(range.start().byteString())
                .setEnd(range.end().byteString())
                .build();
    }

    private static io.quorate.v1.Right message(Right right) {
        if (right == Right.OTHER) throw KvException.invalid("OTHER names no right");
        return io.quorate.v1.Right.valueOf("RIGHT_" + right.name());
    }

    static Grant grant(RoleGrant message) {
        Right right = right(message.getRight());
        Bytes start = Bytes.of(message.getStart());
        Bytes end = Bytes.of(message.getEnd());
        Keys keys = end.equals(start.concat(ZERO)) ? Keys.of(start) : Keys.between(start, end);
        return right.isOfKeys()
                ? Grant.of(right, message.getKeyspace(), keys)
                : new Grant(right, message.getKeyspace(), keys);
    }

    private static Right right(io.quorate.v1.Right message) {
        return switch (message) {
            case RIGHT_READ -> Right.READ;
            case RIGHT_WRITE -> Right.WRITE;
            case RIGHT_LOCK -> Right.LOCK;
            case RIGHT_LEASE -> Right.LEASE;
            case RIGHT_OBSERVE -> Right.OBSERVE;
            case RIGHT_OPERATE -> Right.OPERATE;
            case RIGHT_BACKUP -> Right.BACKUP;
            case RIGHT_ROOT -> Right.ROOT;
            case RIGHT_UNSPECIFIED, UNRECOGNIZED -> Right.OTHER;
        };
    }
}
