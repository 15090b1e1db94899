/**
 * The service for watches. It must not know other services, nor how changes are found. Start
 * reading at {@link io.quorate.api.watch.WatchService}.
 */
package io.quorate.api.watch;
