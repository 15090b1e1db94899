/**
 * This node as a client of the public API: for the console, and to learn which cluster it joins. It
 * must not know how calls are served.
 *
 * <p>Start reading at {@link io.quorate.api.console.InternalClient}.
 */
package io.quorate.api.console;
