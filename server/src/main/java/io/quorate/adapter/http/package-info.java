/**
 * Serves probes, metrics and the console over HTTP.
 *
 * <p>It has a thread of its own: a scrape takes no time from the replica, and a stuck replica can
 * still be reported. It knows no other adapter, and gets its content as {@link
 * io.quorate.adapter.http.HttpServer.Pages}. Start reading at {@link
 * io.quorate.adapter.http.HttpServer}.
 */
package io.quorate.adapter.http;
