/**
 * A node inside the JVM of a program. It must not know how a node is built.
 *
 * <p>Start reading at {@link io.quorate.embedded.EmbeddedNode}.
 */
package io.quorate.embedded;
