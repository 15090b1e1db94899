/**
 * The gRPC service for watches. This package must not depend on other services, or on how the
 * replica finds the events that match a watch. Start reading at {@link
 * io.quorate.api.watch.WatchService}.
 */
package io.quorate.api.watch;
