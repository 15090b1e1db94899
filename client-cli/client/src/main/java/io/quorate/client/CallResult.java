package io.quorate.client;

/** The result of any call. It carries the response header of the member that served it. */
interface CallResult {

    Header header();
}
