package io.quorate.auth.limit;

/**
 * The limits for each user at this member. 0 means no limit.
 *
 * @param requestsPerSecond each operation of a pipeline counts as a request
 * @param bytesPerSecond counts requests and responses together
 * @param watches open watches, including observers of elections
 * @param memoryPercent the percentage that one user may take of the node's memory for requests, and
 *     of its memory for responses
 */
public record UserLimits(
        long requestsPerSecond,
        long bytesPerSecond,
        long connections,
        long watches,
        long memoryPercent) {

    public static final UserLimits NONE = new UserLimits(0, 0, 0, 0, 0);
}
