package io.quorate.client;

import java.util.List;

/**
 * One page of a range. All pages of a range show one revision.
 *
 * @param last whether it is the last page
 * @param more on the last page: whether the query's limit cut off further keys
 * @param count how many keys the range holds, if the query only counts them; else 0
 */
public record RangePage(Header header, List<KeyValue> kvs, boolean last, boolean more, long count)
        implements CallResult {}
