/**
 * The API for running a node inside an application's JVM. It must not depend on how a node is
 * assembled.
 *
 * <p>Start reading at {@link io.quorate.embedded.EmbeddedNode}.
 */
package io.quorate.embedded;
