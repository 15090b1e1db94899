package io.quorate.auth.limit;

/**
 * The limits that this member applies to each user. 0 means no limit.
 *
 * @param requestsPerSecond the request rate; when a client streams batches of operations, each
 *     operation counts as one request
 * @param bytesPerSecond the data rate of requests and responses together
 * @param watches the number of open watches, including streams that observe a leader election
 * @param memoryPercent one user's share of each of the member's two memory limits: the limit for
 *     requests and the limit for responses
 */
public record UserLimits(
        long requestsPerSecond,
        long bytesPerSecond,
        long connections,
        long watches,
        long memoryPercent) {

    public static final UserLimits NONE = new UserLimits(0, 0, 0, 0, 0);
}
