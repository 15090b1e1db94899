/**
 * Runs nodes in this JVM, for {@code EmbeddedNode} and for the test kit. These classes are not API,
 * and may change in any release. Read {@code NodeRun} first.
 */
package io.quorate.embedded.internal;
