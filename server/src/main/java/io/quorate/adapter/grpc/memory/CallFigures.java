package io.quorate.adapter.grpc.memory;

/**
 * The memory that clients' calls take at a moment. It is 0 when all calls are over.
 *
 * @param open the number of open calls
 * @param requestBytes the bytes of requests that have arrived and are not done
 * @param answerBytes the bytes of responses in flight
 * @param views the number of open views of the state
 */
public record CallFigures(int open, long requestBytes, long answerBytes, int views) {}
