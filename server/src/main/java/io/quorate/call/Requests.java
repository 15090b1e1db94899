package io.quorate.call;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.v1.KeyRange;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.wire.Folders;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

public final class Requests {

    private Requests() {}

    /** Converts milliseconds to nanoseconds, saturating on overflow. */
    public static long nanos(long millis) {
        return millis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Throws INVALID_ARGUMENT with the reason, if one is present. */
    public static void check(Optional<String> whyInvalid) {
        if (whyInvalid.isPresent()) throw GrpcErrors.invalid(whyInvalid.get());
    }

    public static Bytes bytes(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    /** Decodes a single key. Throws a gRPC error if it is invalid. */
    public static Bytes key(ByteString wire) {
        Bytes key = bytes(wire);
        check(Limits.whyInvalidKey(key));
        return key;
    }

    public static Keys.Range range(int keyspace, KeyRange range) {
        return new Keys.Range(keyspace, bytes(range.getStart()), bytes(range.getEnd()));
    }

    /** The most keys to read; a requested 0 means no limit. Throws a gRPC error if invalid. */
    public static long limit(long requested) {
        if (requested < 0) throw GrpcErrors.invalid("the limit is over 2^63");
        return requested == 0 ? Long.MAX_VALUE : requested;
    }

    /** Throws a gRPC error if the bounds, limit or content of a range are invalid. */
    public static void checkRange(RangeRequest request) {
        check(Limits.whyInvalidBound(bytes(request.getStart())));
        check(Limits.whyInvalidBound(bytes(request.getEnd())));
        var _ = limit(request.getLimit());
        if (request.getContent() == RangeContent.UNRECOGNIZED) {
            throw GrpcErrors.invalid("unknown range content " + request.getContentValue());
        }
        if (!request.getDelimiter().isEmpty()) checkDelimiter(request);
    }

    private static void checkDelimiter(RangeRequest request) {
        if (request.getDelimiter().size() > Folders.DELIMITER_BYTES_MAX)
            throw GrpcErrors.invalid(
                    "a delimiter has at most " + Folders.DELIMITER_BYTES_MAX + " bytes");
        if (request.getSortValue() != 0
                || request.getOrderValue() != 0
                || request.getContent() == RangeContent.RANGE_CONTENT_COUNT)
            throw GrpcErrors.invalid("a range with a delimiter cannot be sorted or counted");
    }
}
