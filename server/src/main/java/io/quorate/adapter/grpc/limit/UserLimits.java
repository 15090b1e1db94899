package io.quorate.adapter.grpc.limit;

/**
 * What each user may take of this member. 0 means no limit.
 *
 * @param requestsPerSecond each operation of a pipeline is a request
 * @param bytesPerSecond of requests and responses together
 * @param watches open ones; an observer of an election is one too
 * @param memoryPercent of the budget for requests, and of the budget for responses
 */
public record UserLimits(
        long requestsPerSecond,
        long bytesPerSecond,
        long connections,
        long watches,
        long memoryPercent) {

    public static final UserLimits NONE = new UserLimits(0, 0, 0, 0, 0);
}
