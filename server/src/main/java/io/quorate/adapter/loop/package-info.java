/**
 * The event loop that drives the replicas of a node. Each node has one Netty event loop, which runs
 * gRPC, the replicas' turns and apply. A turn runs as a task after the loop has read from its
 * sockets, so requests that come together form a batch. This package must not know what the inputs
 * mean, nor any other adapter. Read {@link io.quorate.adapter.loop.NodeLoop} first.
 */
package io.quorate.adapter.loop;
