/**
 * The calls of the web console: statuses, sign-ins, and reads and writes of keys. It must not know
 * how calls are served.
 *
 * <p>Start reading at {@link io.quorate.api.console.InternalClient}.
 */
package io.quorate.api.console;
