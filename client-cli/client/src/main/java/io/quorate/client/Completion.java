package io.quorate.client;

/**
 * Receives the result of a call. The client calls it on its event loop, so it must not block and
 * must not throw. It may make new calls.
 */
public interface Completion<T> {

    /** The operation is done. */
    void succeeded(T result);

    /** Called if the operation failed. The exception says whether it took effect. */
    void failed(KvException why);
}
