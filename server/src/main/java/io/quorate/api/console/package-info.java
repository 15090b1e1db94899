/**
 * Makes the web console's API calls: status requests, sign-ins, and reads and writes of keys. This
 * package must not depend on the code that serves those calls.
 *
 * <p>Start reading at {@link io.quorate.api.console.InternalClient}.
 */
package io.quorate.api.console;
