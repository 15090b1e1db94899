/**
 * The rules of the client as pure code: which endpoint a call asks, what it does with each
 * response, when it asks again, and what it may say about the outcome. There is no clock, no thread
 * and no I/O; random numbers come from a generator that the caller passes in. This package must not
 * know gRPC, Netty, protobuf or the content of requests.
 *
 * <p>This package is internal. Programs should use only the types that the client's own methods
 * take or return: {@code Outcome}, {@code Reason}, {@code Guarantee}, {@code LeaderHint} and {@code
 * Floors}. The others are public because the client and the simulator drive them.
 *
 * <p>Start reading at {@link io.quorate.client.core.CallMachine}, one for each call. All calls of a
 * client share one {@link io.quorate.client.core.Routing}, which holds what the client knows about
 * the cluster. One thread owns both.
 */
package io.quorate.client.core;
