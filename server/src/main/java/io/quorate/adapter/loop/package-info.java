/**
 * The event loop that drives the residents of a node. Each node has one Netty event loop, which
 * runs gRPC, the residents' turns and apply. A turn runs as a task after the loop has read from its
 * sockets, so requests that come together form a batch. This package must not know what the
 * arrivals mean, nor any other adapter.
 */
package io.quorate.adapter.loop;
