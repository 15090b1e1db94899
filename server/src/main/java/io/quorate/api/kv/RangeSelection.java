package io.quorate.api.kv;

import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Selection.Direction;
import io.quorate.core.command.Selection.Filter;
import io.quorate.core.command.Selection.Order;
import io.quorate.core.command.Selection.Retained;
import io.quorate.core.command.Selection.SortBy;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeSort;

import java.util.function.BooleanSupplier;

final class RangeSelection {

    private RangeSelection() {}

    /** The filter, order and limit of a request. Throws a gRPC error if they are invalid. */
    static Selection of(RangeRequest request, BooleanSupplier isWanted) {
        long limit = Requests.limit(request.getLimit());
        Filter filter =
                filter(
                        request.getMinModRevision(),
                        request.getMaxModRevision(),
                        request.getMinCreateRevision(),
                        request.getMaxCreateRevision());
        SortBy by = by(request.getSort(), request.getSortValue());
        Direction direction = direction(request.getOrder(), request.getOrderValue());
        boolean isCounted = request.getContent() == RangeContent.RANGE_CONTENT_COUNT;
        Order order = isCounted ? Order.NATURAL : new Order(by, direction);
        boolean isWhole = request.getContent() == RangeContent.RANGE_CONTENT_UNSPECIFIED;
        return new Selection(
                filter, order, limit, isWhole ? Retained.WHOLE : Retained.WITHOUT_VALUE, isWanted);
    }

    /**
     * Builds a filter from a request's revision bounds. A bound of 0 means unbounded. Throws a gRPC
     * error if a bound is invalid.
     */
    static Filter filter(long minMod, long maxMod, long minCreate, long maxCreate) {
        return new Filter(
                bound(minMod, 0),
                bound(maxMod, Long.MAX_VALUE),
                bound(minCreate, 0),
                bound(maxCreate, Long.MAX_VALUE));
    }

    private static long bound(long requested, long none) {
        if (requested < 0) throw GrpcErrors.invalid("a bound on revisions is over 2^63");
        return requested == 0 ? none : requested;
    }

    /** Decodes the sort field. Throws a gRPC error for an unknown value. */
    static SortBy by(RangeSort sort, int number) {
        return switch (sort) {
            case RANGE_SORT_BY_KEY -> SortBy.KEY;
            case RANGE_SORT_BY_VERSION -> SortBy.VERSION;
            case RANGE_SORT_BY_CREATE_REVISION -> SortBy.CREATE_REVISION;
            case RANGE_SORT_BY_MOD_REVISION -> SortBy.MOD_REVISION;
            case RANGE_SORT_BY_VALUE -> SortBy.VALUE;
            case UNRECOGNIZED -> throw GrpcErrors.invalid("unknown sort " + number);
        };
    }

    /** Decodes the sort direction. Throws a gRPC error for an unknown value. */
    static Direction direction(RangeOrder order, int number) {
        return switch (order) {
            case RANGE_ORDER_ASCENDING -> Direction.ASCENDING;
            case RANGE_ORDER_DESCENDING -> Direction.DESCENDING;
            case UNRECOGNIZED -> throw GrpcErrors.invalid("unknown order " + number);
        };
    }
}
